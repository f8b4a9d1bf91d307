/** What happens in a match and deserves a sentence. The page puts it into words. */

export type Note = Happening & { readonly atUs: number };

export type Happening =
  | {
      readonly kind: 'kill' | 'lose-power' | 'start' | 'pause' | 'resume';
      readonly node: number;
      readonly wasLeading: boolean;
    }
  | { readonly kind: 'cut' | 'mend'; readonly nodes: readonly number[] }
  | { readonly kind: 'set-clock'; readonly node: number; readonly offsetMs: number }
  | {
      readonly kind: 'cut-client' | 'join-client' | 'pause-client' | 'resume-client';
      readonly node: number;
    }
  /** The first successful write through a newly elected leader or its followers, and the first such read. */
  | {
      readonly kind: 'first-write' | 'first-read';
      readonly node: number;
      readonly leader: number;
      readonly value: string | null;
    }
  /** A write of the client got no answer. */
  | { readonly kind: 'no-answer'; readonly node: number; readonly value: string }
  /** The value of such a write was committed all the same. */
  | { readonly kind: 'written-anyway'; readonly value: string }
  /** The earlier leader `node` committed a write that began after `leader` was elected. */
  | { readonly kind: 'split-brain'; readonly node: number; readonly leader: number }
  | { readonly kind: 'two-holders'; readonly clients: readonly number[] }
  | { readonly kind: 'looks'; readonly node: number }
  | { readonly kind: 'leads'; readonly node: number; readonly epoch: number }
  | { readonly kind: 'steps-down'; readonly node: number }
  /** Writes that the server had on its disk and that no majority had. */
  | { readonly kind: 'discards'; readonly node: number; readonly values: readonly string[] }
  | { readonly kind: 'crashes'; readonly node: number; readonly reason: string };
