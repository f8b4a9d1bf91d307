/**
 * What a power loss may leave of a file's data, for every disk of Umpire. Each case has a file whose name and first content, `abcd`,
 * are durable. `left` has all contents that its steps can leave, and each has to occur after some power loss.
 *
 *   ['write', offset, text]    ['truncate', size]    ['flush']
 *   ['reopen', flag]           opens the file again with that flag
 *   ['during', step]           begins a flush, and takes the step before that flush ends
 *
 * Only a stepped machine can take the steps of a case with `isOfLinux`. power-loss.py has them.
 */
export const powerLossCases = [
  { title: 'an overwrite', steps: [['write', 0, 'X']], left: ['Xbcd', 'abcd'] },
  { title: 'a flushed overwrite', steps: [['write', 0, 'X'], ['flush']], left: ['Xbcd'] },
  { title: 'an append', steps: [['write', 4, 'XY']], left: ['abcd', 'abcdX', 'abcdXY'] },
  { title: 'a truncation', steps: [['truncate', 2]], left: ['ab', 'abcd'] },
  { title: 'a flushed truncation', steps: [['truncate', 2], ['flush']], left: ['ab'] },
  {
    title: 'an overwrite and a truncation',
    steps: [
      ['write', 0, 'X'],
      ['truncate', 2],
    ],
    left: ['Xb', 'Xbcd', 'ab', 'abcd'],
  },
  {
    title: 'an overwrite and a truncation to the same size',
    steps: [
      ['write', 0, 'X'],
      ['truncate', 4],
    ],
    left: ['Xbcd', 'abcd'],
  },
  {
    title: 'a rewrite',
    steps: [
      ['reopen', 'O_TRUNC'],
      ['write', 0, 'X'],
    ],
    left: ['', 'X', 'abcd'],
  },
  {
    title: 'a synchronous write',
    steps: [
      ['reopen', 'O_DSYNC'],
      ['write', 0, 'X'],
    ],
    left: ['Xbcd'],
  },
  {
    title: 'a write during a flush',
    steps: [
      ['write', 0, 'X'],
      ['during', ['write', 1, 'Y']],
    ],
    left: ['XYcd', 'Xbcd'],
  },
  ...[
    { title: 'RWF_DSYNC', steps: [['pwritev', 'X', 'RWF_DSYNC']], left: ['Xbcd'] },
    { title: 'RWF_APPEND', steps: [['pwritev', 'X', 'RWF_APPEND']], left: ['abcd', 'abcdX'] },
    {
      title: 'fallocate',
      steps: [
        ['write', 0, 'X'],
        ['allocate', 4],
      ],
      left: ['Xbcd', 'abcd'],
    },
    { title: 'a punched hole', steps: [['punch', 1]], left: ['\0bcd', 'abcd'] },
    {
      title: 'msync',
      steps: [
        ['write', 4, 'X'],
        ['mapped', 0, 'Y'],
      ],
      left: ['YbcdX'],
    },
    {
      title: 'a mapping during a flush',
      steps: [
        ['write', 0, 'X'],
        ['during', ['peek']],
      ],
      left: ['Xbcd'],
    },
    { title: 'a write through a mapping', steps: [['map', 0, 'X']], left: ['Xbcd', 'abcd'] },
    {
      title: 'a write through a mapping after msync',
      steps: [
        ['mapped', 0, 'X'],
        ['map', 1, 'Y'],
      ],
      left: ['XYcd', 'Xbcd'],
    },
    {
      title: 'a flushed file that gets its name later',
      steps: [['unnamed'], ['write', 0, 'X'], ['flush'], ['link']],
      left: ['X'],
    },
    {
      title: 'an unflushed file that gets its name later',
      steps: [['unnamed'], ['write', 0, 'X'], ['link']],
      left: ['', 'X'],
    },
  ].map((one) => ({ ...one, isOfLinux: true })),
];

/**
 * What a power loss may leave of the names in a folder. At first it durably has the files `a` and `b`, the link `l` to `a`, and the
 * folder `d` with the file `d/c`. Each file contains its first name. A step is a function of `node:fs`, or:
 *
 *   ['create', name]    ['fsync', name]    ['fdatasync', name]
 *
 * An outcome lists how the names differ from the first ones. `ordered` and `strict` have all possible outcomes, and the first is that of
 * a power loss that keeps nothing without a flush. Without `strict`, both are the same.
 */
export const nameCases = [
  { steps: ['create x'], ordered: ['', '+x='] },
  { steps: ['create x', 'fdatasync x'], ordered: ['+x='], strict: ['', '+x='] },
  { steps: ['create x', 'fsync a'], ordered: ['', '+x='] },
  { steps: ['create d/x', 'fsync .'], ordered: ['', '+d/x='] },
  {
    steps: ['create d/x', 'unlink b', 'fsync .'],
    ordered: ['+d/x= -b'],
    strict: ['-b', '+d/x= -b'],
  },
  { steps: ['rename a b', 'fsync b'], ordered: ['+b=a -a'], strict: ['', '+b=a -a'] },
  { steps: ['rename a b', 'fdatasync b'], ordered: ['', '+b=a -a'] },
  {
    steps: ['link a x', 'unlink a'],
    ordered: ['', '+x=a', '+x=a -a'],
    strict: ['', '+x=a', '+x=a -a', '-a'],
  },
  { steps: ['symlink b m', 'rename m l'], ordered: ['', '+m=>b', '+l=>b'] },
  {
    steps: ['unlink d/c', 'rmdir d'],
    ordered: ['', '-d/c', '-d -d/c'],
  },
  {
    steps: ['rename d e', 'mkdir d'],
    ordered: ['', '+e/c=d/c +e=/ -d -d/c', '+e/c=d/c +e=/ -d/c'],
  },
];
