/** The engines whose tables don't outlive a crash. Each id is that of a hazard. */
export const FRAGILE_ENGINES = [
  { engine: 'MEMORY', id: 'memory-tables', names: /^(memory|heap)$/i, harm: 'a restart empties' },
  { engine: 'MyISAM', id: 'myisam-tables', names: /^myisam$/i, harm: 'a power cut can corrupt' },
] as const
