/**
 * Records the manual's pictures in Chromium (CHROMIUM_PATH, or /usr/bin/chromium).
 *
 * - `npx tsx tools/scripts/picture.ts`: the animated picture of the playground. The clock of the page stands still
 *   between two frames, so that every host records the same film.
 * - `npx tsx tools/scripts/picture.ts REPORT`: the picture of docs/start/reading-a-failure.md. REPORT is the report that `shrink` writes
 *   for that page's example. Run the example with the installed package, so that the report shows `npx umpire` commands.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Browser, chromium } from 'playwright-core';
import { projectRoot } from '../../src/build/installation.ts';
import { buildPlayground } from '../../src/playground/page.ts';

const FRAME_MS = 125;
/** The first frame and the last one stay for so long. */
const HOLD_MS = [1000, 3000] as const;
const FRAMES_MAX = 120;
const QUALITY = 55;

interface Frame {
  /** A WebP file with one picture. */
  readonly file: Buffer;
  readonly durationMs: number;
}

async function record(
  browser: Browser,
  page: string,
): Promise<{ frames: Frame[]; width: number; height: number }> {
  const viewport = { width: 1230, height: 600 };
  const view = await browser.newPage({ viewport, locale: 'en', colorScheme: 'light' });
  await view.clock.install({ time: 0 });
  await view.goto(`${pathToFileURL(page).href}#half-is-enough`);
  await view.clock.pauseAt(60_000);
  await view.selectOption('#pace', '1');
  const top = await view.locator('#call').boundingBox();
  const bottom = await view.locator('#time').boundingBox();
  if (top === null || bottom === null) throw new Error('the playground shows no match');
  const [x, y] = [Math.floor(top.x) - 8, Math.floor(top.y) - 6];
  // WebP wants even sizes.
  const width = 2 * Math.ceil((top.width + 16) / 2);
  const height = 2 * Math.ceil((bottom.y + bottom.height - y + 4) / 2);
  const session = await view.context().newCDPSession(view);
  const shoot = async (durationMs: number): Promise<Frame> => {
    const { data } = await session.send('Page.captureScreenshot', {
      ...{ format: 'webp', quality: QUALITY },
      clip: { x, y, width, height, scale: 1 },
    });
    return { file: Buffer.from(data, 'base64'), durationMs };
  };
  const frames = [await shoot(HOLD_MS[0])];
  await view.click('#guesses button >> nth=1');
  while (frames.length < FRAMES_MAX) {
    await view.clock.runFor(FRAME_MS);
    const call = await view.locator('#call strong').textContent();
    if (call === 'OUT') return { frames: [...frames, await shoot(HOLD_MS[1])], width, height };
    frames.push(await shoot(FRAME_MS));
  }
  throw new Error(`the umpire did not call OUT within ${FRAMES_MAX} frames`);
}

function chunk(name: string, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const header = Buffer.alloc(8);
  header.write(name, 'latin1');
  header.writeUInt32LE(content.length, 4);
  return Buffer.concat([header, content, Buffer.alloc(content.length % 2)]);
}

/** Numbers of 24 bits, the lowest byte first. */
function numbers(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(3 * values.length);
  for (const [index, value] of values.entries()) bytes.writeUIntLE(value, 3 * index, 3);
  return bytes;
}

/** The compressed picture of a WebP file, with its chunk's header. */
function pictureOf(file: Buffer): Buffer {
  for (let at = 12; at < file.length;) {
    const end = at + 8 + file.readUInt32LE(at + 4);
    const name = file.toString('latin1', at, at + 4);
    if (name === 'VP8 ' || name === 'VP8L') return chunk(name, file.subarray(at + 8, end));
    at = end + (end % 2);
  }
  throw new Error('Chromium sent no WebP picture');
}

/** One WebP file that plays the frames for ever. */
function animate(frames: readonly Frame[], width: number, height: number): Buffer {
  // `node-webpmux` could do this, but it has no types and is rarely updated.
  const hasAnimation = Buffer.from([2, 0, 0, 0]);
  const replaces = Buffer.from([2]);
  return chunk(
    'RIFF',
    Buffer.from('WEBP'),
    chunk('VP8X', hasAnimation, numbers(width - 1, height - 1)),
    chunk('ANIM', Buffer.alloc(6)),
    ...frames.map(({ file, durationMs }) =>
      chunk('ANMF', numbers(0, 0, width - 1, height - 1, durationMs), replaces, pictureOf(file)),
    ),
  );
}

async function recordPlayground(browser: Browser): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-picture-'));
  try {
    const page = join(folder, 'index.html');
    writeFileSync(page, await buildPlayground());
    const { frames, width, height } = await record(browser, page);
    const picture = animate(frames, width, height);
    const target = join(projectRoot, 'docs/images/playground.webp');
    writeFileSync(target, picture);
    const kilobytes = Math.round(picture.length / 1000);
    process.stdout.write(
      `${target}: ${frames.length} frames of ${width} × ${height}, ${kilobytes} kB\n`,
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The first screen: the headline and the timeline. */
async function recordReport(browser: Browser, report: string): Promise<void> {
  const view = await browser.newPage({
    viewport: { width: 1200, height: 676 },
    colorScheme: 'light',
  });
  await view.goto(pathToFileURL(resolve(report)).href);
  await view.waitForSelector('.involved');
  const path = join(projectRoot, 'docs/images/duplicate-id.png');
  await view.screenshot({ path });
  process.stdout.write(`${path}\n`);
}

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM_PATH ?? '/usr/bin/chromium',
  args: ['--headless', '--no-sandbox', '--disable-gpu'],
});
try {
  const report = process.argv[2];
  await (report === undefined ? recordPlayground(browser) : recordReport(browser, report));
} finally {
  await browser.close();
}
