/** One question to a model: what was asked and the result in both languages, and the trace that shows the result. */
import { counted } from '../../base/counted.ts';
import { type Html, html } from '../html.ts';
import { chineseNames } from './chinese-names.ts';
import type { PageFinding, PageSentence, PageTrace } from './input.ts';
import { stories } from './stories.ts';
import { traceChart } from './trace-chart.ts';
import { both } from './words.ts';

const marks = {
  yes: ['✓', 'holds'],
  no: ['✕', 'refuted'],
  unknown: ['?', 'undecided'],
  missing: ['○', 'open'],
} as const;

/** `oneBelievesThatItHolds` as words. */
const spoken = (text: string): string =>
  text.replace(/\b[a-z]+(?:[A-Z][a-z]*)+\b/g, (name) =>
    name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`),
  );

const chinese = (name: string): string => chineseNames[name] ?? spoken(name);

/** `check`: a name from `spec/claims/checks.ts`, such as `paxos with “propose anything”: agreement`. */
export function questionOf(check: string): PageSentence {
  const form =
    /^[a-z-]+(?: with “(.+)”|, where (.+))?: (a behaviour without |no longer |never )?“?(.+?)”?$/;
  const [, bug, rule, negation, name = check] = form.exec(check) ?? [];
  let en = `“${spoken(name)}”`;
  let zh = `“${chinese(name)}”`;
  if (negation !== undefined) {
    en += negation === 'never ' ? ' never happens' : ' can be violated';
    zh += negation === 'never ' ? '从不发生' : '可能不成立';
  }
  if (bug !== undefined) {
    return { en: `With the bug “${spoken(bug)}”: ${en}`, zh: `有缺陷“${chinese(bug)}”时：${zh}` };
  }
  if (rule !== undefined) return { en: `If ${rule}: ${en}`, zh: `如果${chinese(rule)}：${zh}` };
  return { en, zh };
}

/** The usual results of the model checker. Others are shown as they are. */
const results: readonly (readonly [pattern: RegExp, en: string, zh: string])[] = [
  [/^no counterexample in (\S+) states$/, 'holds in all $1 states', '在全部 $1 个状态中成立'],
  [/^violated in (\d+) (steps?)$/, 'violated after $1 $2', '$1 步之后被违反'],
  [
    /^violated in (\d+) .* for ever$/,
    'violated by $1 steps that end in an endless loop',
    '$1 步之后陷入无限循环，因而被违反',
  ],
  [/^reached in (\d+) (steps?)$/, 'happens after $1 $2', '$1 步之后发生'],
  [/^no exception$/, 'holds in every case', '没有例外'],
];

function resultOf(detail: string): PageSentence {
  const found = results.find(([pattern]) => pattern.test(detail));
  if (found === undefined) return { en: detail, zh: detail };
  const [pattern, en, zh] = found;
  return { en: detail.replace(pattern, en), zh: detail.replace(pattern, zh) };
}

export function findingRow(
  claim: string,
  { check, answer, scope, detail, trace }: PageFinding,
): Html {
  const [mark, kind] = marks[answer];
  return html`<div class="finding"><span class="mark ${kind}" title="${answer}">${mark}</span>
<div>${both(questionOf(check))} <span class="quiet">— ${both(resultOf(detail))}</span><br><code class="quiet">${scope}</code>
${trace === undefined ? '' : traceOf(trace, answer === 'no' ? stories[`${claim} ${trace.steps.length}`] : undefined)}</div></div>`;
}

function traceOf(trace: PageTrace, story: PageSentence | undefined): Html {
  const { length } = trace.steps;
  const title = { en: `Diagram of ${counted(length, 'step')}`, zh: `这 ${length} 步的图示` };
  const variables = {
    en: 'How each step changes the model’s variables',
    zh: '每一步如何改变模型的变量',
  };
  return html`${story === undefined ? '' : html`<p>${both(story)}</p>`}
<details><summary>${both(title)}</summary>${traceChart(trace)}
<details><summary>${both(variables)}</summary><ol class="variables">${trace.steps.map(
    ({ changes }) => html`<li><code>${changes.join('; ') || '–'}</code></li>`,
  )}</ol></details></details>`;
}
