import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { followRecipes } from './follow-recipes.ts'

const copy = followRecipes()
const tsc = ['node_modules/typescript/bin/tsc', '-p', '.', '--checkers', '2']
process.exitCode = spawnSync(process.execPath, tsc, { cwd: copy, stdio: 'inherit' }).status ?? 1
rmSync(copy, { recursive: true })
