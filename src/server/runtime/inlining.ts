/**
 * Flags with which V8 puts more of the called functions into the code of their caller. A request passes many small functions.
 * With these flags multis are about 5 % faster, and the server needs about 6 MB more. Only for a process that runs nothing but a server.
 */
export const INLINING_FLAGS = [
  '--max-inlined-bytecode-size=800',
  '--max-inlined-bytecode-size-cumulative=3000',
];
