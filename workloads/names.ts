/** The names of `workloads`, for a command line that must not load them. */
export const workloadNames: readonly string[] = [
  'register',
  'lock',
  'counter',
  'read-write-lock',
  'election',
  'registration',
  'discovery',
  'configuration',
  'queue',
  'unique-ids',
  'snowflake',
  'hot-standby',
  'coordination',
  'tree',
  'protocol',
];
