/**
 * The fragments of the playground's links. The link of a match has its options, its acts, the time to which it was
 * played, and its trace hash at that time, which a replay must reach too:
 *
 *   #build=1f2e3d4c&nodes=5&seed=5eed&bug=half-is-enough&until=23412345&acts=8400000.kill.5_9000000.cut.4-5&hash=33ca…
 *
 * The page puts `guess`, `at` and `scene` in front of these fields. A scene of a model has only those three, and
 * `#ID` opens a scene at its question. The hash or the scene comes last, so that a truncated link is never valid.
 * Links of 0.4.0 and earlier end with the acts.
 */
import { type Act, type Deed, type MatchOptions, works } from './acts.ts';

export interface SharedMatch {
  readonly options: MatchOptions;
  readonly bug: string | undefined;
  readonly acts: readonly Act[];
  readonly untilUs: number;
  readonly hash: string;
  /** Identifies the sources of the page that made the link. */
  readonly build: string;
}

/** What the page showed when its link was copied. */
export interface SharedView {
  readonly scene?: string | undefined;
  readonly guess?: number | undefined;
  /** The time that was shown, in microseconds, or the step of a model. */
  readonly at?: number | undefined;
  readonly match?: SharedMatch | undefined;
}

export const NODES_MIN = 3;
export const NODES_MAX = 7;
/** A match ends here, because a page keeps all of it. */
export const MATCH_MAX_US = 600_000_000;

const verbs: ReadonlySet<string> = new Set<Deed['do']>([
  'kill',
  'lose-power',
  'start',
  'pause',
  'resume',
  'cut',
  'set-clock',
  'cut-client',
  'join-client',
  'pause-client',
  'resume-client',
  'write',
  'read',
  'plain-read',
]);

export function formatLink({ options, bug, acts, untilUs, hash, build }: SharedMatch): string {
  const values = new URLSearchParams({
    build,
    nodes: `${options.nodes}`,
    seed: options.seed,
    ...(options.work === undefined ? {} : { work: options.work }),
    ...(bug === undefined ? {} : { bug }),
    until: `${untilUs}`,
    acts: acts.map(formatAct).join('_'),
    hash,
  });
  return `#${values}`;
}

export function formatView({ guess, at, scene, match }: SharedView): string {
  const fields = Object.entries({ guess, at, scene })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${value}`);
  if (match !== undefined) fields.push(formatLink(match).slice(1));
  return `#${fields.join('&')}`;
}

/** Returns undefined if a field is invalid. The caller checks that the scene exists. */
export function parseView(fragment: string): SharedView | undefined {
  if (!fragment.includes('=')) return { scene: fragment.slice(1) };
  const values = new URLSearchParams(fragment.slice(1));
  const guess = values.get('guess');
  const at = values.get('at');
  const match = parseLink(fragment);
  if (!/^[0-2]$/.test(guess ?? '0') || !/^\d{1,9}$/.test(at ?? '0')) return undefined;
  if (match !== undefined && Number(at) > match.untilUs) return undefined;
  return {
    scene: values.get('scene') ?? undefined,
    guess: guess === null ? undefined : Number(guess),
    at: at === null ? undefined : Number(at),
    match,
  };
}

function formatAct(act: Act): string {
  const nodes = act.do === 'cut' ? act.nodes.join('-') : act.node;
  const offset = act.do === 'set-clock' ? `.${act.offsetMs}` : '';
  return `${act.atUs}.${act.do}.${nodes}${offset}`;
}

/** `link`: with or without the address before the `#`. Returns undefined if it is not the link of a match. */
export function parseLink(link: string): SharedMatch | undefined {
  const values = new URLSearchParams(link.slice(link.indexOf('#') + 1));
  const text = (name: string, pattern: RegExp): string | undefined => {
    const value = values.get(name) ?? '';
    return pattern.test(value) ? value : undefined;
  };
  const nodes = Number(text('nodes', /^\d$/) ?? 0);
  const seed = text('seed', /^[0-9a-f]{1,16}$/);
  const untilUs = Number(text('until', /^\d{1,9}$/) ?? Infinity);
  const hash = text('hash', /^[0-9a-f]{16}$/);
  const build = text('build', /^[0-9a-f]{8}$/);
  const parts = (values.get('acts') ?? '').split('_').filter((part) => part !== '');
  const acts = parts.map((part) => parseAct(part, nodes));
  const areSorted = acts.every((act, index) => {
    const next = acts[index + 1]?.atUs ?? untilUs;
    return act !== undefined && act.atUs <= next;
  });
  if (nodes < NODES_MIN || nodes > NODES_MAX || untilUs > MATCH_MAX_US || !areSorted)
    return undefined;
  if (seed === undefined || hash === undefined || build === undefined) return undefined;
  const bug = text('bug', /^[a-z-]+$/);
  // Up to 0.4.0, a first visit ran the unfenced lock and wrote an empty `work` into its link.
  const name = values.get('work') === '' ? 'unfenced-lock' : (values.get('work') ?? undefined);
  const work = works.find((one) => one === name);
  if (work !== name || !values.has('acts')) return undefined;
  const options = { seed, nodes, ...(work === undefined ? {} : { work }) };
  return { options, bug, acts: acts as Act[], untilUs, hash, build };
}

function parseAct(text: string, count: number): Act | undefined {
  const pattern = /^(\d{1,9})\.([a-z-]+)\.([\d-]*)(?:\.(-?\d{1,9}))?$/;
  const [, at, verb = '', list = '', offset] = pattern.exec(text) ?? [];
  const nodes = list === '' ? [] : list.split('-').map(Number);
  const areThere = nodes.every((node) => node >= 1 && node <= count);
  const isComplete = (verb === 'set-clock') === (offset !== undefined);
  if (at === undefined || !verbs.has(verb) || !areThere || !isComplete) return undefined;
  const atUs = Number(at);
  if (verb === 'cut') return { atUs, do: verb, nodes };
  const [node] = nodes;
  if (node === undefined || nodes.length > 1) return undefined;
  if (verb === 'set-clock') return { atUs, do: verb, node, offsetMs: Number(offset) };
  return { atUs, do: verb as Exclude<Deed['do'], 'cut' | 'set-clock'>, node } as Act;
}
