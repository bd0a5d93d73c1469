// Lab tests run root's programs without the lab's command line, which would do this for them.
import { useRootDefaults } from '../std/root-defaults.ts'

useRootDefaults()
