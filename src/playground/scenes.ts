/**
 * Scenes: each asks a question, lets the visitor guess, and then shows on real servers what happens. The answer appears
 * only after the event that it explains.
 */
import { type Act, type Deed, letterOf, type MatchOptions } from './acts.ts';
import type { Ruling } from './judge.ts';
import type { EndedCall, Match } from './match.ts';

export type Language = 'en' | 'zh';

/** When every match is first shown: the first leader is elected, and clients are at work. */
export const OPENING_US = 8_000_000;

/** A deed, and the simulated milliseconds between it and the one before it. */
export type Step = readonly [afterMs: number, deed: Deed];

type Condition = (match: Match, cast: Cast) => boolean;

/** The servers by their roles at the opening. */
export interface Cast {
  readonly leader: number;
  /** Counted on from the leader, in a circle. */
  readonly followers: readonly [number, number, ...number[]];
  /** The client that has the lock, if there is one; the leader otherwise. */
  readonly holder: number;
}

export interface SceneWords {
  /** For the list of scenes. */
  readonly title: string;
  readonly question: string;
  /** Three of them. */
  readonly guesses: readonly string[];
  /** Names in braces stand for facts of this match. */
  readonly answer: string;
}

export type Facts = Readonly<Record<string, string>>;

export interface Question {
  readonly id: string;
  /** Index of the right guess. */
  readonly right: number;
  readonly words: Readonly<Record<Language, SceneWords>>;
}

export interface Scene extends Question {
  readonly options: MatchOptions;
  /** An entry of the zoo. */
  readonly bug?: string;
  /** The scene begins when this is true. Default: at the opening. */
  readonly begins?: Condition;
  /** What happens before the question: deeds, and conditions that the next one waits for. */
  readonly before?: (cast: Cast) => readonly (Step | Condition)[];
  /** Simulated milliseconds from then to the question. */
  readonly askAfterMs: number;
  /** What happens once the visitor has guessed. */
  readonly steps: (cast: Cast) => readonly Step[];
  /** This takes so long that it is shown in real time, and not in slow motion. */
  readonly isLong?: true;
  /** The facts of the answer once the event has happened; undefined before. */
  readonly outcome: (moment: Moment) => Facts | undefined;
}

export interface Moment {
  readonly match: Match;
  readonly cast: Cast;
  /** When the question was asked, and now. */
  readonly askedUs: number;
  readonly atUs: number;
  readonly ruling: Ruling;
}

export function castOf({ ensemble, lock, options: { nodes } }: Match): Cast {
  const all = Array.from({ length: nodes }, (_, index) => index + 1);
  const leader = all.find((node) => ensemble.isLeading(node)) ?? 1;
  const followers = all.slice(1).map((step) => ((leader + step - 2) % nodes) + 1);
  const [holder = leader] = lock?.holders.latest?.keys() ?? [];
  return { leader, followers: followers as unknown as Cast['followers'], holder };
}

const five: MatchOptions = { seed: '5eed', nodes: 5 };
const four: MatchOptions = { seed: '5eed', nodes: 4 };
const three: MatchOptions = { seed: '5eed', nodes: 3 };

/** The first answered call after a new leader was elected. */
function firstCallUnderNewLeader(moment: Moment, f: EndedCall['f']): EndedCall | undefined {
  const { match, askedUs, atUs } = moment;
  const elected = match.notes.between(askedUs, atUs).find(({ kind }) => kind === 'leads');
  if (elected === undefined) return undefined;
  const later = match.calls.between(elected.atUs, atUs);
  return later.find((call) => call.f === f && call.type === 'ok');
}

function hasSteppedDown({ match, askedUs, atUs }: Moment, node: number): boolean {
  const notes = match.notes.between(askedUs, atUs);
  return notes.some((note) => note.kind === 'steps-down' && note.node === node);
}

function leaderAt({ match, atUs }: Moment): number | undefined {
  return [...match.ensemble.servers.keys()].find((node) => {
    const { role, isServing } = match.ensemble.viewOf(node, atUs);
    return role === 'leading' && isServing;
  });
}

const seconds = (us: number): string => (us / 1e6).toFixed(1);

const cutLeaderAndOne = ({ leader, followers }: Cast): Step => [
  400,
  { do: 'cut', nodes: [leader, followers[0]] },
];

const everyone = ({ leader, followers }: Cast): readonly number[] => [leader, ...followers];

/** Enough for a client that loses some of them in a power failure. */
const READS = 4;

/** Before and after the failure all clients read, so that the first read shows the last write that was answered. */
const powerFailure = (cast: Cast): readonly Step[] => [
  ...everyone(cast).flatMap((node) =>
    Array.from({ length: READS }, (): Step => [0, { do: 'read', node }]),
  ),
  ...everyone(cast).map((node, index): Step => [index === 0 ? 400 : 0, { do: 'lose-power', node }]),
  ...everyone(cast).map((node, index): Step => [index === 0 ? 1200 : 0, { do: 'start', node }]),
];

function wrongCall({ ruling, atUs }: Moment): Facts | undefined {
  return ruling.verdict === 'out' && (ruling.outUs ?? 0) <= atUs ? {} : undefined;
}

/** A scene looks so often whether it may begin. */
const LOOK_EVERY_US = 20_000;

/** The holder of the lock has just written to the store for the first time. So it is going to write once more. */
function isHolderAtWork({ lock, nowUs }: Match): boolean {
  const [write] = lock?.writes.between(nowUs - LOOK_EVERY_US, nowUs) ?? [];
  const before = lock?.writes.between(0, nowUs - LOOK_EVERY_US).at(-1);
  return write !== undefined && write.grant !== before?.grant;
}

/** This client has just got an answer, so it rests now. */
function hasJustEnded({ calls, nowUs }: Match, client: number): boolean {
  return calls.between(nowUs - LOOK_EVERY_US, nowUs).some((call) => call.client === client);
}

const holderSleeps = ({ holder }: Cast): readonly Step[] => [
  [300, { do: 'pause-client', node: holder }],
  [5000, { do: 'resume-client', node: holder }],
];

export const scenes: readonly Scene[] = [
  {
    id: 'kill-the-leader',
    options: five,
    askAfterMs: 500,
    steps: ({ leader }) => [[400, { do: 'kill', node: leader }]],
    right: 1,
    outcome(moment) {
      const write = firstCallUnderNewLeader(moment, 'write');
      const leader = leaderAt(moment);
      if (write === undefined || leader === undefined) return undefined;
      const kill = moment.match.notes.between(moment.askedUs, moment.atUs)[0];
      const stopped = seconds(write.endUs - (kill?.atUs ?? 0));
      return { seconds: stopped, leader: letterOf(leader) };
    },
    words: {
      en: {
        title: 'Kill the leader',
        question: 'The leader dies. How long do writes stop?',
        guesses: ['Not at all', 'A second or two', 'Until it is back'],
        answer:
          'The next write was answered {seconds} seconds later. The other four noticed the broken connections at once and elected {leader}. No write that was answered got lost, because a majority has it.',
      },
      zh: {
        title: '领导者宕机',
        question: '领导者宕机。写入会中断多久？',
        guesses: ['完全不中断', '一两秒', '直到它恢复'],
        answer:
          '{seconds} 秒后，下一次写入得到了应答。其余四台服务器立刻发现连接断开，选出了 {leader}。已应答的写入没有丢失，因为多数派都保存了它。',
      },
    },
  },
  {
    id: 'one-more-and-one-more',
    options: five,
    askAfterMs: 500,
    steps: ({ followers }) =>
      followers.slice(0, 3).map((node, index) => [index === 0 ? 400 : 1800, { do: 'kill', node }]),
    right: 2,
    outcome(moment) {
      if (!hasSteppedDown(moment, moment.cast.leader)) return undefined;
      return { leader: letterOf(moment.cast.leader) };
    },
    words: {
      en: {
        title: 'Kill one more, and one more',
        question: 'Of five servers, one dies after another. Which death ends the service?',
        guesses: ['The first', 'The second', 'The third'],
        answer:
          'The third. Three of five are a majority, two are not. {leader} is alive and has all data, but it steps down: for all it knows, the other three go on without it.',
      },
      zh: {
        title: '接连宕机',
        question: '五台服务器接连宕机。第几台宕机后服务停止？',
        guesses: ['第一台', '第二台', '第三台'],
        answer:
          '第三台。五台中的三台是多数派，两台不是。{leader} 还活着，数据也完整，但它主动退位：它无法排除另外三台正在继续服务。',
      },
    },
  },
  {
    id: 'cut-the-leader-off',
    options: five,
    askAfterMs: 500,
    steps: (cast) => [cutLeaderAndOne(cast)],
    right: 2,
    outcome(moment) {
      const { leader: old } = moment.cast;
      const leader = leaderAt(moment);
      if (leader === undefined || leader === old || !hasSteppedDown(moment, old)) return undefined;
      if (firstCallUnderNewLeader(moment, 'write') === undefined) return undefined;
      return { old: letterOf(old), leader: letterOf(leader) };
    },
    words: {
      en: {
        title: 'Cut the leader off',
        question: 'The leader and one more server are cut off. Who takes writes now?',
        guesses: ['The old leader', 'Both sides', 'The other three'],
        answer:
          'The other three. After two seconds of silence they elected {leader}. {old} went on believing in itself for a moment, but could not commit anything: it needs three servers and reaches two.',
      },
      zh: {
        title: '隔离领导者',
        question: '领导者和另一台服务器被隔离。现在谁能接受写入？',
        guesses: ['原来的领导者', '两边都能', '另外三台'],
        answer:
          '另外三台。沉默两秒之后，它们选出了 {leader}。{old} 一度仍以为自己是领导者，但什么也提交不了：它需要三台服务器，却只能联系到两台。',
      },
    },
  },
  {
    id: 'mend',
    options: five,
    begins: (match, { leader }) => hasJustEnded(match, leader),
    before: (cast) => [cutLeaderAndOne(cast), [100, { do: 'write', node: cast.leader }]],
    askAfterMs: 4500,
    steps: () => [[400, { do: 'cut', nodes: [] }]],
    right: 1,
    outcome({ match, askedUs, atUs }) {
      const notes = match.notes.between(askedUs, atUs);
      const discarded = notes.find(({ kind }) => kind === 'discards');
      if (discarded?.kind !== 'discards') return undefined;
      return { value: discarded.values.join(', '), node: letterOf(discarded.node) };
    },
    words: {
      en: {
        title: 'Heal the network',
        question:
          'After the cut, the old leader wrote one more value to its disk (dashed). What becomes of it when the network is healed?',
        guesses: ['Every server gets it', 'It is thrown away', 'Someone has to decide'],
        answer:
          'It is thrown away. Only two disks of five had {value}, so it was never committed, and no client got an answer for it. {node} joined the new leader and cut its own log back.',
      },
      zh: {
        title: '修复网络',
        question:
          '网络刚断开时，旧领导者又把一个值写进了自己的磁盘（虚线框）。网络修复后，这个值会怎样？',
        guesses: ['所有服务器都会得到它', '它会被丢弃', '必须有人来决定'],
        answer:
          '它被丢弃了。{value} 只在五块磁盘中的两块上，从未提交，也没有客户端收到过成功应答。{node} 加入新领导者后，截短了自己的日志。',
      },
    },
  },
  {
    id: 'four-cut-in-half',
    options: four,
    askAfterMs: 500,
    steps: (cast) => [cutLeaderAndOne(cast)],
    right: 2,
    outcome(moment) {
      const { match, cast, atUs } = moment;
      if (!hasSteppedDown(moment, cast.leader) || leaderAt(moment) !== undefined) return undefined;
      const recent = match.calls.between(atUs - 3_000_000, atUs);
      return recent.some(({ type }) => type === 'ok') ? undefined : {};
    },
    words: {
      en: {
        title: 'Four servers, cut in half',
        question: 'Four servers are cut in half, two and two. Which half goes on?',
        guesses: ['The half with the leader', 'Both', 'Neither'],
        answer:
          'Neither. A majority of four is three, and no half has three. Four servers survive the loss of one, just as three do: the fourth bought nothing.',
      },
      zh: {
        title: '四台服务器切成两半',
        question: '四台服务器被切成两半，各两台。哪一半继续服务？',
        guesses: ['有领导者的一半', '两半都继续', '都不继续'],
        answer:
          '都不继续。四台的多数派是三台，而哪一半都没有三台。四台服务器只能承受一台宕机，和三台一样：第四台没有带来任何好处。',
      },
    },
  },
  {
    id: 'half-is-enough',
    options: four,
    bug: 'half-is-enough',
    askAfterMs: 500,
    // Once both halves have a leader, each half writes, and then the first one reads.
    steps: (cast) => [
      cutLeaderAndOne(cast),
      [3500, { do: 'write', node: cast.leader }],
      [700, { do: 'write', node: cast.followers[1] }],
      [700, { do: 'read', node: cast.leader }],
    ],
    isLong: true,
    right: 1,
    outcome: wrongCall,
    words: {
      en: {
        title: 'The same, but half is enough',
        question:
          'The same cut. But one character of the servers’ code is wrong: half counts as a majority. What happens?',
        guesses: ['It works better', 'Two leaders at once', 'Nothing changes'],
        answer:
          'Two leaders at once. Each half took writes that the other half never saw. Then a client read a value that had already been replaced. The umpire calls it OUT: one server alone would never answer like this.',
      },
      zh: {
        title: '同样切开，但一半就算多数',
        question: '同样的切分，但服务器代码错了一个字符：一半就算多数。会发生什么？',
        guesses: ['效果更好', '同时出现两个领导者', '没有变化'],
        answer:
          '同时出现两个领导者。每一半都接受了另一半看不到的写入。随后有客户端读到了早已被覆盖的值。裁判判定 OUT：只有一台服务器时，绝不会出现这样的应答。',
      },
    },
  },
  {
    id: 'old-read',
    options: five,
    // The client is free, and then reads all the time. A write would have to wait at the cut.
    begins: (match, { followers }) => hasJustEnded(match, followers[1]),
    before: ({ leader, followers }) => [
      ...Array.from({ length: 12 }, (): Step => [0, { do: 'plain-read', node: followers[1] }]),
      [0, { do: 'cut', nodes: [followers[1]] }],
      [50, { do: 'write', node: leader }],
      ({ ensemble, nowUs }) =>
        ensemble.valueOf(leader, nowUs) !== ensemble.valueOf(followers[1], nowUs),
    ],
    askAfterMs: 200,
    steps: ({ followers }) => [[50, { do: 'plain-read', node: followers[1] }]],
    right: 1,
    outcome({ match, cast, askedUs, atUs }) {
      const [, node] = cast.followers;
      const calls = match.calls.between(askedUs, atUs);
      const read = calls.find(({ client, f }) => client === node && f === 'plain-read');
      const newest = match.ensemble.valueOf(cast.leader, askedUs);
      if (read?.type !== 'ok' || newest === undefined || read.answer === newest) return undefined;
      return { node: letterOf(node), old: `${read.answer}`, newest };
    },
    words: {
      en: {
        title: 'Read behind the cut',
        question:
          'One follower was cut off a moment ago, and the others went on writing. What does its client read there?',
        guesses: ['The newest value', 'An old value', 'Nothing'],
        answer:
          '{node} answered {old}, while the others were at {newest}. A follower answers plain reads from its own copy, and it takes two seconds to notice the cut. A client that must not read old data writes or syncs first: then {node} has to ask the leader.',
      },
      zh: {
        title: '在断网的一侧读取',
        question: '片刻之前，一台跟随者被隔离，其余服务器继续写入。它的客户端在那里会读到什么？',
        guesses: ['最新的值', '旧的值', '读不到'],
        answer:
          '{node} 回答了 {old}，而其他服务器已经到了 {newest}。普通读取由跟随者用自己的副本回答，而它要两秒后才会发现断网。不能接受旧数据的客户端应先写入或 sync：这样 {node} 就必须询问领导者。',
      },
    },
  },
  {
    id: 'power-off',
    options: three,
    askAfterMs: 500,
    steps: powerFailure,
    right: 1,
    outcome(moment) {
      const read = firstCallUnderNewLeader(moment, 'read');
      const last = moment.match.calls
        .between(0, read?.startUs ?? 0)
        .findLast(({ f, type }) => f === 'write' && type === 'ok');
      if (read === undefined || last === undefined) return undefined;
      return { value: `${read.answer}`, last: `${last.value}` };
    },
    words: {
      en: {
        title: 'Power off everywhere',
        question: 'All servers lose power at the same moment. Which writes come back?',
        guesses: ['None', 'All that were answered', 'Those of the last snapshot'],
        answer:
          'All that were answered: {last} was the last of them, and the first read returned {value}. A server acknowledges a write only when its disk has it. The client gets its answer only after a majority has acknowledged.',
      },
      zh: {
        title: '全部断电',
        question: '所有服务器同时断电。哪些写入会恢复？',
        guesses: ['全部丢失', '所有已应答的写入', '最近一次快照中的写入'],
        answer:
          '所有已应答的写入：最后一次是 {last}，而第一次读取返回了 {value}。服务器只有在磁盘写妥之后才确认写入，而客户端要等多数派确认之后才得到应答。',
      },
    },
  },
  {
    id: 'ack-before-flush',
    options: three,
    bug: 'ack-before-flush',
    askAfterMs: 500,
    steps: powerFailure,
    right: 0,
    outcome: wrongCall,
    words: {
      en: {
        title: 'The same, without waiting for disks',
        question:
          'The same power failure, but these servers do not wait for their disks. What comes back?',
        guesses: ['Nothing', 'All that were answered', 'Nearly everything'],
        answer:
          'Nothing. Every answer was a promise about memory, and memory is gone. As long as one server kept its power you would never have noticed: this mistake hides in tests for years.',
      },
      zh: {
        title: '同样断电，但不等磁盘写妥',
        question: '同样的断电，但这些服务器不等磁盘写妥。哪些写入会恢复？',
        guesses: ['什么都没有', '所有已应答的写入', '几乎全部'],
        answer:
          '什么都没有。每个应答承诺的只是内存，而内存已经清空。只要还有一台服务器没有断电，你就不会发现：这种错误能在测试中隐藏多年。',
      },
    },
  },
  {
    id: 'no-answer',
    options: five,
    begins: (match, { followers }) => hasJustEnded(match, followers[0]),
    before: ({ leader, followers }) => [
      [0, { do: 'write', node: followers[0] }],
      // The leader has committed the write, and the answer is still on its way.
      ({ ensemble, waiting, nowUs }) =>
        waiting.get(followers[0])?.value === ensemble.valueOf(leader, nowUs),
      [0, { do: 'kill', node: followers[0] }],
    ],
    askAfterMs: 150,
    steps: ({ followers }) => [[900, { do: 'start', node: followers[0] }]],
    right: 2,
    outcome({ match, cast, askedUs, atUs }) {
      const [node] = cast.followers;
      const lost = match.calls
        .between(askedUs - 1_000_000, atUs)
        .find(({ client, f, type }) => client === node && f === 'write' && type === 'info');
      const { isServing, log } = match.ensemble.viewOf(node, atUs);
      const isThere = log.some(({ value }) => value === lost?.value);
      if (lost?.value === undefined || !isServing || !isThere) return undefined;
      return { value: lost.value, node: letterOf(node) };
    },
    words: {
      en: {
        title: 'No answer: did it happen?',
        question:
          'A client sent a write, and its server died before it answered. Did the write happen?',
        guesses: ['Yes', 'No', 'The client cannot know'],
        answer:
          'The client cannot know. This time it happened: {value} is in every log, also in that of {node}. Had {node} died a fifth of a second earlier, it would not be. So a program has to look, or write in a way that may be repeated.',
      },
      zh: {
        title: '没有应答：写入发生了吗？',
        question: '客户端发出了一次写入，它的服务器在应答之前宕机了。这次写入发生了吗？',
        guesses: ['发生了', '没有发生', '客户端无从知道'],
        answer:
          '客户端无从知道。这一次它发生了：{value} 在每份日志里，包括 {node} 的日志。假如 {node} 早宕机五分之一秒，它就不会在。因此程序必须去查看，或者让写入可以安全地重复。',
      },
    },
  },
  {
    id: 'sleeping-lock-holder',
    options: { ...three, work: 'unfenced-lock' },
    begins: isHolderAtWork,
    askAfterMs: 0,
    steps: holderSleeps,
    isLong: true,
    right: 1,
    outcome(moment) {
      const facts = wrongCall(moment);
      const [next, old] = moment.ruling.core ?? [];
      if (facts === undefined || next === undefined || old === undefined) return undefined;
      return { next: letterOf(next.client), old: letterOf(old.client) };
    },
    words: {
      en: {
        title: 'The lock holder falls asleep',
        question:
          'A client has the lock. It stands still for five seconds, and then goes on writing to the store. What happens?',
        guesses: [
          'The lock keeps it out',
          'It overwrites newer data',
          'It asks for the lock again',
        ],
        answer:
          'It overwrites newer data. After three seconds of silence {next}’s client got the lock, but {old}’s client woke up and still believed in its own. The store took both writes, because it does not ask ZooKeeper.',
      },
      zh: {
        title: '持锁的客户端睡着了',
        question: '一个客户端持有锁。它停顿了五秒，然后继续向存储写入。会发生什么？',
        guesses: ['锁会拦住它', '它覆盖了更新的数据', '它会重新申请锁'],
        answer:
          '它覆盖了更新的数据。沉默三秒之后，{next} 的客户端得到了锁，而 {old} 的客户端醒来后仍以为锁在自己手里。存储两次写入都接受了，因为它不会去问 ZooKeeper。',
      },
    },
  },
  {
    id: 'fencing-token',
    options: { ...three, work: 'lock' },
    begins: isHolderAtWork,
    askAfterMs: 0,
    steps: holderSleeps,
    isLong: true,
    right: 1,
    outcome({ match, askedUs, atUs }) {
      const writes = match.lock?.writes.between(askedUs, atUs) ?? [];
      const refused = writes.find(({ isAccepted }) => !isAccepted);
      if (refused === undefined) return undefined;
      const high = Math.max(...writes.map(({ grant }) => grant));
      return { old: letterOf(refused.client), low: `${refused.grant}`, high: `${high}` };
    },
    words: {
      en: {
        title: 'The same, with a fencing token',
        question:
          'The same sleep. But every lock has a higher number than the one before, and the store refuses a lower number than it has seen. What happens now?',
        guesses: [
          'Only one client has the lock',
          'The store refuses the sleeper',
          'Both writes are lost',
        ],
        answer:
          'The store refuses the sleeper. Again two clients believed that they had the lock: {old}’s client woke up with lock {low}, but the store had already seen lock {high}. This number is the fencing token, and only the store can check it.',
      },
      zh: {
        title: '同样的情况，但有防护令牌',
        question:
          '同样的停顿。但每把锁的编号都比前一把大，存储会拒绝比它见过的更小的编号。现在会发生什么？',
        guesses: ['只有一个客户端持有锁', '存储拒绝睡着的客户端', '两次写入都丢失'],
        answer:
          '存储拒绝睡着的客户端。同样有两个客户端以为自己持有锁：{old} 的客户端醒来时拿着 {low} 号锁，而存储已经见过 {high} 号锁。这个编号就是防护令牌（fencing token），只有存储能检查它。',
      },
    },
  },
];

/** A scene that has not begun after this time will not begin. */
const BEGIN_WITHIN_US = 30_000_000;

/** Plays a scene up to its question. */
export function openScene(match: Match, { begins, before, askAfterMs }: Scene): Cast {
  const waitFor = (condition: Condition): void => {
    while (!condition(match, castOf(match)) && match.nowUs < BEGIN_WITHIN_US) {
      match.advance(match.nowUs + LOOK_EVERY_US);
    }
  };
  match.advance(OPENING_US);
  if (begins !== undefined) waitFor(begins);
  const cast = castOf(match);
  for (const step of before?.(cast) ?? []) {
    if (typeof step === 'function') {
      waitFor(step);
      continue;
    }
    const [afterMs, deed] = step;
    match.advance(match.nowUs + afterMs * 1000);
    match.act(deed);
  }
  match.advance(match.nowUs + askAfterMs * 1000);
  return cast;
}

/** The steps as acts, the first one counted from `fromUs`. */
export function actsOf(steps: readonly Step[], fromUs: number): readonly Act[] {
  let atUs = fromUs;
  return steps.map(([afterMs, deed]) => {
    atUs += afterMs * 1000;
    return { ...deed, atUs };
  });
}
