/** The lines of the server's log that checkers read. The server and the checkers both take the words from here. */
export const LogMessage = {
  recovered: 'recovered',
  purged: 'purged',
  slowFlush: 'the disk is slow',
  snapshotSkipped: 'snapshot skipped',
  digestDiffers: 'the tree differs from its digest',
  diverged: "the tree differs from the leader's digest",
  peerDialed: 'connected to a server',
  peerAccepted: (listener: string): string => `the ${listener} port accepted a server`,
} as const;
