/** The umpire in a thread of its own: a hard history must not stop the picture. */
import type { HistoryEntry } from '../../checker/history.ts';
import { Judge, type Ruling } from '../judge.ts';

/** What happened in the match since the last message. Another number begins another match. */
export interface JudgeRequest {
  readonly match: number;
  readonly entries: readonly HistoryEntry[];
}

export interface JudgeReply {
  readonly match: number;
  readonly ruling: Ruling;
}

let judge = new Judge();
let current = 0;

addEventListener('message', ({ data }: MessageEvent<JudgeRequest>) => {
  if (data.match !== current) judge = new Judge();
  current = data.match;
  const reply: JudgeReply = { match: current, ruling: judge.push(data.entries) };
  postMessage(reply);
});
