/** Puts a case into words: its title, and its requests side by side. */
import { shortened } from '../../../base/plain-text.ts';
import type { CaseRow, CaseStory } from '../../interfaces/cases.ts';
import type { CreatedEntity } from '../../interfaces/entities.ts';
import { nodeNameIn } from '../../interfaces/processes.ts';
import { valueWords } from '../../judge/value-words.ts';
import type { MessageText } from '../../messages/message-trace.ts';
import type { Move, PlanCase, Role, Send, Step } from '../../plan/plan-case.ts';
import { isWork, type SeenCall } from './call-watch.ts';
import { type Actor, describeSpan, type Happening } from './stage.ts';
import type { Trial } from './trial.ts';

const STEP_MAX = 70;
const STATEMENT_MAX = 150;
const ROWS_MAX = 60;
/** A longer case shows only the reads that can matter. */
const ROWS_IN_FULL = 20;
/** The requests of a burst begin within this time. */
const BURST_NS = 20e6;

const QUOTED = /'[^']*'|"(\w+)"/g;
const COLUMNS = /(?<=select |returning |into [\w.]+ \()([\w.]+( as \w+)?, ?){5,}[\w.]+( as \w+)?/gi;

/** A generated statement lists all columns, which would leave no room for its table and its condition. */
function withoutColumns(text: string): string {
  if (text.length <= STEP_MAX) return text;
  return text.replace(QUOTED, (all, name?: string) => name ?? all).replace(COLUMNS, '…');
}

export function describeStep({ name, nth }: Step): string {
  const brief = withoutColumns(name);
  const text = brief.length > STEP_MAX ? `${brief.slice(0, STEP_MAX)}…` : brief;
  return nth > 1 ? `${text} (call ${nth})` : text;
}

/** The subject of a sentence about the steps of a move. */
export function nameOfMove(move: Move): string {
  if (move.do === 'send') return move.f;
  return move.do === 'restart' ? `the start of node ${move.node}` : 'a timer';
}

export function namesOfRoles({
  main,
  other,
}: {
  readonly main: Move;
  readonly other?: Send;
}): Record<Role, string> {
  const name = nameOfMove(main);
  return {
    main: name,
    other: other === undefined || other.f === name ? `the other ${name}` : other.f,
  };
}

const FAULT_TITLES = {
  error: 'loses its connection before',
  'lost-reply': 'loses the reply to',
  kill: 'is killed after',
} as const;

function experimentText(planned: PlanCase, name: string): string {
  const { main } = planned;
  switch (planned.kind) {
    case 'alone':
    case 'serial':
      return main.do === 'skip-time' ? describeSpan(main.span) : `${name} runs alone`;
    case 'stepwise':
      return `${name} runs alone, and the data is checked between its steps`;
    case 'fault':
      return `${name} ${FAULT_TITLES[planned.fault]} ${describeStep(planned.step)}`;
    case 'service-fault': {
      const { step, fault, other } = planned;
      const during = other === undefined ? '' : `, and ${other.f} runs while it lasts`;
      return `${name} gets the fault ${step.service}-${fault} at ${describeStep(step)}${during}`;
    }
    case 'pair': {
      const { f, variant } = planned.other;
      const again = variant === 'copy' ? 'its duplicate' : `another ${f}`;
      return `${name} waits before ${describeStep(planned.step)}, while ${f === name ? again : f} runs`;
    }
    case 'delay':
      return `${name} waits before ${describeStep(planned.step)}, while background work runs`;
    case 'time':
      return `${name} waits before ${describeStep(planned.step)}, while hours pass`;
    case 'burst':
      return `${planned.copies} calls of ${name} take each step together`;
  }
}

function titleOf({ planned, stage }: Trial): string {
  const [marked] = stage.marks.keys();
  const name = nameOfMove(planned.main);
  const isInBackground = planned.main.do === 'send' && marked && !stage.actorOf(marked);
  const subject = isInBackground ? `the background work of ${name}` : name;
  const names = [...new Set(planned.before.map(nameOfMove))];
  return `${names.length === 0 ? '' : `after ${names.join(', ')}: `}${experimentText(planned, subject)}`;
}

const textOf = ({ text, detail }: MessageText): string => (detail ? `${text}  ${detail}` : text);

function callText({ request: { operation, choices } }: Actor): string {
  const entities = Object.entries(choices.entities ?? {}).map(([name, id]) => `${name}=${id}`);
  const words = [operation.f, valueWords(operation.key), valueWords(operation.value), ...entities];
  return words.filter(Boolean).join(' ');
}

function endingText({ ending, request }: Actor): string {
  const { type, error, value } = ending ?? {};
  if (type !== 'ok') return `${type === 'fail' ? 'refused' : 'outcome unknown'}: ${error}`;
  const result =
    value === undefined || value === request.operation.value ? '' : ` ${valueWords(value)}`;
  if (result.length < STEP_MAX) return `ok${result}`;
  const created = ending?.created as CreatedEntity | undefined;
  return created === undefined ? 'ok' : `ok ${created.kind}=${created.id}`;
}

/** Rows say nothing without the names of their columns. */
function callRowOf({ call: { wholeText, request, reply } }: SeenCall): CaseRow {
  const text = withoutColumns(wholeText);
  return {
    text: textOf({ ...request, text: shortened(text, STATEMENT_MAX) }),
    ...(reply && { reply: /^select …/i.test(text) ? reply.text : textOf(reply) }),
  };
}

/** Counts the `asides` of a long case. If that is not enough, it keeps the start, the end, and the rows around the marked one. */
export function abridged(all: readonly CaseRow[], asides: ReadonlySet<CaseRow>): CaseRow[] {
  if (all.length <= ROWS_IN_FULL) return [...all];
  const rows = folded(all, (row) => asides.has(row), 'reads of other tables');
  if (rows.length <= ROWS_MAX) return rows;
  const marked = rows.findIndex(({ mark }) => mark !== undefined);
  const centres = [0, rows.length, ...(marked < 0 ? [] : [marked])];
  const reach = ROWS_MAX / (marked < 0 ? 2 : 4);
  const isFar = (_: CaseRow, at: number): boolean =>
    centres.every((centre) => Math.abs(at - centre) > reach);
  return folded(rows, isFar, 'more lines');
}

/** Replaces each run of several left-out rows by its length. */
function folded(
  rows: readonly CaseRow[],
  isLeftOut: (row: CaseRow, at: number) => boolean,
  what: string,
): CaseRow[] {
  const runs: [CaseRow, ...CaseRow[]][] = [];
  for (const [at, row] of rows.entries()) {
    const last = runs.at(-1);
    const goesOn = last && isLeftOut(row, at) && isLeftOut(rows[at - 1] as CaseRow, at - 1);
    if (goesOn) last.push(row);
    else runs.push([row]);
  }
  return runs.map(([first, ...others]) => {
    if (others.length === 0) return first;
    const { column } = first;
    const isOwn = column !== undefined && others.every((row) => row.column === column);
    return { ...(isOwn && { column }), text: `… ${others.length + 1} ${what}` };
  });
}

/** The calls of a large burst are counted, because they cannot be told apart on one node. */
function burstRows({ stage, main }: Trial): CaseRow[] {
  const counts = new Map<string, number>();
  const from = stage.happenings.findIndex((one) => one.is === 'begin' && one.actor === main);
  for (const happening of stage.happenings.slice(from)) {
    let text: string;
    if (happening.is === 'end' && happening.actor.startNs - (main?.startNs ?? 0) < BURST_NS) {
      const { request, ending } = happening.actor;
      text = `${request.operation.f} → ${ending?.type === 'ok' ? 'ok' : endingText(happening.actor)}`;
    } else if (happening.is === 'call' && happening.seen.meaning.effect !== 'control') {
      const { meaning, call } = happening.seen;
      text = `${describeStep({ ...happening.seen.step, name: meaning.name, nth: 1 })}  ⇒ ${call.reply?.text ?? 'no reply'}`;
    } else continue;
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  return Array.from(counts, ([text, count]) => ({ text: `${count} × ${text}` })).slice(0, ROWS_MAX);
}

/** The requests that only prepare the case or follow it get one line each. */
export function storyOf(trial: Trial): CaseStory {
  const { planned, stage, main, other } = trial;
  const title = titleOf(trial);
  if (planned.kind === 'burst' && planned.copies > 2)
    return { title, columns: [], rows: burstRows(trial) };
  const { plan } = stage.tools.run;
  const shown = [main, other].filter((actor) => actor !== undefined);
  const columns = shown.map(({ request }) => `${request.operation.f} on node ${request.node}`);
  const mainAt = stage.happenings.findIndex(
    (one) => one.is === 'begin' && shown.includes(one.actor),
  );
  const nodeOf = ({ call }: SeenCall): string => nodeNameIn(plan, call.line.node);
  const workers = stage.happenings
    .slice(Math.max(0, mainAt))
    .flatMap((one) =>
      one.is === 'call' && !one.actor && isWork(one.seen) ? nodeOf(one.seen) : [],
    );
  const hasSeveralWorkers = new Set(workers).size > 1;
  const columnOf = (seen: SeenCall, actor: Actor | undefined): number => {
    if (actor !== undefined) return shown.indexOf(actor);
    const name = `in the background${hasSeveralWorkers ? '' : ` on ${nodeOf(seen)}`}`;
    return columns.includes(name) ? columns.indexOf(name) : columns.push(name) - 1;
  };
  const usedLines = new Set(
    stage.happenings.flatMap((one) =>
      one.is === 'call' && one.seen.meaning.effect !== 'control' ? one.seen.call.line : [],
    ),
  );
  const written = new Set(
    stage.happenings
      .slice(Math.max(0, mainAt))
      .flatMap((one) =>
        one.is === 'call' && one.seen.meaning.effect === 'write' ? one.seen.meaning.data : [],
      ),
  );
  const asides = new Set<CaseRow>();
  function rowsOf(happening: Happening, index: number): CaseRow | CaseRow[] {
    if (happening.is === 'note') return { text: happening.text };
    if (!('seen' in happening)) {
      const { actor } = happening;
      const column = shown.indexOf(actor);
      if (happening.is === 'begin')
        return column < 0 ? [] : { column, text: `→ ${callText(actor)}` };
      if (column >= 0) return { column, text: `← ${endingText(actor)}` };
      return { text: `${callText(actor)} → ${endingText(actor)}` };
    }
    const { seen, actor } = happening;
    const isAside = actor === undefined ? index < mainAt : !shown.includes(actor);
    const isOfPoll =
      seen.meaning.effect === 'control' && (!actor || !usedLines.has(seen.call.line));
    if (isAside || isOfPoll) return [];
    const column = columnOf(seen, actor);
    const mark = happening.is === 'call' ? stage.marks.get(seen) : undefined;
    if (happening.is === 'call' && mark !== undefined && stage.wasReleased(seen))
      return { column, text: '', mark: `${mark} before ${describeStep({ ...seen.step, nth: 1 })}` };
    const { text, ...reply } = callRowOf(seen);
    const row = {
      column,
      text: `${hasSeveralWorkers && !actor ? `${nodeOf(seen)}: ` : ''}${text}`,
      ...reply,
      ...(mark && { mark }),
    };
    const { effect, data } = seen.meaning;
    const isUnrelated = data?.every((name) => !written.has(name)) && !written.has(undefined);
    if (effect === 'read' && isUnrelated && !mark) asides.add(row);
    return row;
  }
  return { title, columns, rows: abridged(stage.happenings.flatMap(rowsOf), asides) };
}
