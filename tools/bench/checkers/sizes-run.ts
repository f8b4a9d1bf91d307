/** Reads and judges one file, in a process of its own, so that time and memory are its own. */
import { createReadStream } from 'node:fs';
import { historyReader } from '../../../src/api/checker.ts';
import { type Family, families } from './families.ts';
import { cpuMs } from './measure.ts';

export interface SizeResult {
  readonly verdict: string;
  readonly seconds: number;
  readonly megabytes: number;
}

const [name = '', path = ''] = process.argv.slice(2);
const reader = historyReader('ndjson');
for await (const chunk of createReadStream(path, 'utf8')) reader.feed(chunk);
const { verdict } = (families[name] as Family).judge(reader.end());
const megabytes = process.resourceUsage().maxRSS / 1024;
process.stdout.write(
  JSON.stringify({ verdict, seconds: cpuMs() / 1000, megabytes } satisfies SizeResult),
);
