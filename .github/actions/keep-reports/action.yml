name: Keep the reports
description: Uploads the folder reports. If a job was killed, they still belong to root.

inputs:
  name:
    description: The artifact's name. Each job of a run needs its own.
    default: reports

runs:
  using: composite
  steps:
    - run: .ci/as-root chown -R "$USER" reports
      shell: bash
    - uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.name }}-${{ github.run_attempt }}
        path: |
          reports/
          !reports/**/latest
        retention-days: 30
