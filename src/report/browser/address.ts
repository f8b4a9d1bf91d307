/**
 * Writes the state of a report as the fragment of its address, and reads it back: `#from=1.2&to=3.4&at=2.5&op=20&search=INSERT`. Times
 * are seconds. A first part without a value is the id of a section, as in `#faults`.
 */
import { choosing, revealing } from './choices.ts';
import type { Hit, Scene } from './scene.ts';
import type { Address, State } from './state.ts';

/** The finding comes first, because choosing it drops the selection. */
const KINDS = ['finding', 'op', 'fault', 'node', 'line', 'message'] as const;
const TIMES = ['from', 'to', 'at', 'player'] as const;

export function addressOf(scene: Scene): Address {
  const { payload, view } = scene;
  const { opening, end } = payload;
  const first: State = {
    ...(opening === null ? view.whole : view.within(opening.from, opening.to)),
    ...{ moment: opening?.moment ?? end, finding: null, selection: null, player: null },
    ...{ controls: {}, section: '', problem: '' },
  };
  return {
    format: (state) => format(scene, state, first),
    parse: (hash, base = first) => parse(scene, hash, base),
  };
}

function format(scene: Scene, state: State, first: State): string {
  const { from, to, moment, finding, selection, player, controls, section } = state;
  const parts = new URLSearchParams();
  const hits = [
    finding === null ? [] : { kind: 'finding' as const, index: finding },
    selection ?? [],
  ].flat();
  if (hits.length > 0 || from !== first.from || to !== first.to || moment !== first.moment) {
    // A window needs no more digits than a screen has pixels.
    const step = 10 ** Math.max(0, Math.floor(Math.log10(to - from)) - 4);
    parts.set('from', seconds(Math.round(from / step) * step));
    parts.set('to', seconds(Math.ceil(to / step - 1e-6) * step));
    parts.set('at', seconds(moment));
  }
  for (const hit of hits) parts.set(hit.kind, idOf(scene, hit));
  if (player !== null) parts.set('player', seconds(player));
  for (const [name, value] of Object.entries(controls)) parts.set(name, value);
  return [section, parts.toString()].filter(Boolean).join('&');
}

const seconds = (ns: number): string => (ns / 1e9).toFixed(9).replace(/\.?0+$/, '');

function parse(scene: Scene, hash: string, base: State): State {
  const [, section = '', rest = ''] = /^#?(?:([^&=]*)(?:&|$))?(.*)$/s.exec(hash) ?? [];
  const parts = new URLSearchParams(rest);
  const unknown: string[] = [];
  const take = <Value>(
    name: string,
    read: (text: string) => Value | undefined,
  ): Value | undefined => {
    const text = parts.get(name);
    parts.delete(name);
    const value = text === null ? undefined : read(text);
    if (text !== null && value === undefined) unknown.push(`${name}=${text}`);
    return value;
  };
  let state = base;
  for (const kind of KINDS) {
    const hit = take(kind, (id) => hitOf(scene, kind, id));
    if (hit !== undefined)
      state = { ...state, ...choosing(scene, hit, state), ...revealing(scene, hit, state) };
  }
  const [from = state.from, to = state.to, moment = state.moment, player = state.player] =
    TIMES.map((name) =>
      take(name, (text) =>
        /^\d{1,9}(\.\d+)?$/.test(text) ? Math.round(Number(text) * 1e9) : undefined,
      ),
    );
  const isMoved = from !== state.from || to !== state.to;
  return {
    ...state,
    ...(isMoved && scene.view.within(from, Math.min(to, scene.view.end))),
    ...{ moment, player, section },
    controls: parts.size === 0 ? base.controls : { ...base.controls, ...Object.fromEntries(parts) },
    problem:
      unknown.length === 0
        ? ''
        : `The address contains “${unknown.join('” and “')}”, which this run does not have. The link may be for another run.`,
  };
}

export const linkTo = (scene: Scene, hit: Hit): string =>
  `#${new URLSearchParams({ [hit.kind]: idOf(scene, hit) })}`;

/** An operation has the index of its invocation in the history. Findings, lines and messages are counted from 1. */
function idOf({ operations, payload }: Scene, { kind, index }: Hit): string {
  if (kind === 'op') return String(operations.index[index]);
  if (kind === 'fault') return payload.faults[index]?.id ?? '';
  return String(kind === 'node' ? index : index + 1);
}

function hitOf(scene: Scene, kind: Hit['kind'], id: string): Hit | undefined {
  const { operations, payload, items } = scene;
  const number = /^\d+$/.test(id) ? Number(id) : -1;
  const find = (): number => {
    if (kind === 'fault') return payload.faults.findIndex((fault) => fault.id === id);
    if (kind === 'node') return number >= 1 && number <= payload.nodes ? number : -1;
    if (kind !== 'op') return number <= items[kind].length ? number - 1 : -1;
    // The index of the completion names the operation too.
    return operations.index.findIndex(
      (index, row) => index === number || index + (operations.span[row] as number) === number,
    );
  };
  const index = find();
  return index < 0 ? undefined : { kind, index };
}
