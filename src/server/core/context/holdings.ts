/**
 * Counts of the things that a part of the server keeps for clients and for unfinished work, by a plural noun. All are 0 on a server
 * that has been idle for a moment. A leak or a drifting counter shows here long before it stops a server.
 */
export type Holdings = Readonly<Record<string, number>>;
