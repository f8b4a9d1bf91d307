/** Puts a case into words: its title, and its requests side by side. */
import { shortened } from '../../../base/plain-text.ts';
import type { CaseRow, CaseStory } from '../../interfaces/cases.ts';
import { nodeNameIn } from '../../interfaces/processes.ts';
import { valueWords } from '../../judge/value-words.ts';
import type { MessageText } from '../../messages/message-trace.ts';
import type { Move, PlanCase, Step } from '../../plan/plan-case.ts';
import { isWork, type SeenCall } from './call-watch.ts';
import { type Actor, describeSpan, type Happening } from './stage.ts';
import type { Trial } from './trial.ts';

const STEP_MAX = 70;
const ROWS_MAX = 60;
/** The requests of a burst begin within this time. */
const BURST_NS = 20e6;

export function describeStep({ name, nth }: Step): string {
  const text = name.length > STEP_MAX ? `${name.slice(0, STEP_MAX)}…` : name;
  return nth > 1 ? `${text} (call ${nth})` : text;
}

/** The subject of a sentence about the steps of a move. */
export function nameOfMove(move: Move): string {
  if (move.do === 'send') return move.f;
  return move.do === 'restart' ? `the start of node ${move.node}` : 'a timer';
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
  return shortened(`ok${result}`, STEP_MAX);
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
    const { request, reply } = seen.call;
    const mark = happening.is === 'call' ? stage.marks.get(seen) : undefined;
    if (happening.is === 'call' && mark !== undefined && stage.wasReleased(seen))
      return { column, text: '', mark: `${mark} before ${describeStep({ ...seen.step, nth: 1 })}` };
    return {
      column,
      text: `${hasSeveralWorkers && !actor ? `${nodeOf(seen)}: ` : ''}${textOf(request)}`,
      ...(reply && { reply: textOf(reply) }),
      ...(mark && { mark }),
    };
  }
  const all = stage.happenings.flatMap(rowsOf);
  const omitted = all.length - ROWS_MAX;
  const rows =
    omitted <= 1 ? all : all.toSpliced(ROWS_MAX / 2, omitted, { text: `… ${omitted} more lines` });
  return { title, columns, rows };
}
