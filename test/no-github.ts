// The runs that tests start must write neither annotations nor the summary of GitHub's job.
for (const name of Object.keys(process.env)) {
  if (name.startsWith('GITHUB_')) delete process.env[name]
}
