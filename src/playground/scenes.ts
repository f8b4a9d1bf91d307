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
  /** What happens after the question. */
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
        question: 'The leader crashes. For how long do writes stop?',
        guesses: ['Not at all', 'A second or two', 'Until the leader restarts'],
        answer:
          'The next write succeeded {seconds} seconds later. The other four servers noticed the broken connections at once and elected {leader}. No acknowledged write was lost, because a majority had stored each of them.',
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
        title: 'Kill one server after another',
        question: 'Five servers crash one after another. Which crash stops the service?',
        guesses: ['The first', 'The second', 'The third'],
        answer:
          'The third. Three of five servers are a majority, but two are not. {leader} is running and has all the data, but it steps down, because it cannot rule out that the other three have elected a new leader.',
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
        question: 'The leader and one more server are cut off. Who accepts writes now?',
        guesses: ['The old leader', 'Both sides', 'The other three'],
        answer:
          'The other three. After two seconds of silence they elected {leader}. For a moment {old} still acted as leader, but it could not commit anything: a commit needs three servers, and its side has only two.',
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
          'After it was cut off, the old leader wrote one more value to its disk (the dashed box). What happens to that value when the network heals?',
        guesses: ['Every server gets it', 'It is discarded', 'Someone has to decide'],
        answer:
          'It is discarded. Only two of the five disks had {value}, so it was never committed or acknowledged. {node} joined the new leader and truncated its own log.',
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
        title: 'Split four servers in half',
        question: 'A partition splits four servers into two pairs. Which half keeps working?',
        guesses: ['The half with the leader', 'Both', 'Neither'],
        answer:
          'Neither. A majority of four is three, and each half has only two. Four servers tolerate one failure, just as three servers do, so the fourth adds no fault tolerance.',
      },
      zh: {
        title: '四台服务器切成两半',
        question: '四台服务器被切成两半，各两台。哪一半继续服务？',
        guesses: ['有领导者的一半', '两半都继续', '都不继续'],
        answer:
          '都不继续。四台的多数派是三台，而哪一半都没有三台。四台服务器只能承受一台宕机，和三台一样：第四台没有提高容错能力。',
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
        title: 'Split brain: half counts as a majority',
        question:
          'Four servers are split in half, and a bug makes half count as a majority. What happens?',
        guesses: ['It works better', 'Two leaders at once', 'Nothing changes'],
        answer:
          'Two leaders at once, which is called split brain. Each half accepted writes that the other half never saw. Then a client read a value that had already been replaced. A single server would never return that value, so the checker shows OUT.',
      },
      zh: {
        title: '脑裂：一半就算多数',
        question: '四台服务器被切成两半，而一个缺陷让一半就算多数。会发生什么？',
        guesses: ['效果更好', '同时出现两个领导者', '没有变化'],
        answer:
          '同时出现两个领导者，这就是脑裂。每一半都接受了另一半看不到的写入。随后有客户端读到了早已被覆盖的值。单台服务器绝不会返回这个值，所以检查器显示 OUT。',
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
        title: 'Read from a follower that is cut off',
        question:
          'A follower was cut off a moment ago, and the others kept writing. What does a plain read from that follower return?',
        guesses: ['The newest value', 'An old value', 'Nothing'],
        answer:
          '{node} returned {old}, although the latest value was {newest}. A follower serves plain reads from its own copy, and needs two seconds to notice the partition. To avoid stale data, write first and then read, because a write needs a majority. Calling sync is not enough: an old leader responds to it without asking a majority.',
      },
      zh: {
        title: '在断网的一侧读取',
        question: '片刻之前，一台跟随者被隔离，其余服务器继续写入。对它的普通读取会返回什么？',
        guesses: ['最新的值', '旧的值', '读不到'],
        answer:
          '{node} 回答了 {old}，而其他服务器已经到了 {newest}。普通读取由跟随者用自己的副本回答，而它要两秒后才会发现断网。要避免旧数据，应先写入再读取，因为写入需要多数派。只调用 sync 是不够的：旧的领导者不询问多数派就会应答。',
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
        title: 'Power off all servers',
        question: 'All servers lose power at the same moment. Which writes survive?',
        guesses: ['None', 'All acknowledged writes', 'Those in the last snapshot'],
        answer:
          'All acknowledged writes. The last one was {last}, and the first read after the restart returned {value}. A server acknowledges a write only after flushing it to disk, and the client gets its response only after a majority has done so.',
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
        title: 'Power off servers that do not flush',
        question:
          'All servers lose power, and a bug makes them acknowledge writes without flushing them to disk. What survives?',
        guesses: ['Nothing', 'All acknowledged writes', 'Nearly everything'],
        answer:
          'Nothing. The acknowledged writes were only in memory, and the power failure erased them. A test that stops one server at a time can miss this bug, because the other servers still have the data.',
      },
      zh: {
        title: '断电，而服务器不等磁盘写妥',
        question: '所有服务器同时断电，而一个缺陷让它们不等磁盘写妥就应答。哪些写入会恢复？',
        guesses: ['什么都没有', '所有已应答的写入', '几乎全部'],
        answer:
          '什么都没有。每个应答承诺的只是内存，而内存已经清空。每次只停一台服务器的测试可能发现不了这个缺陷，因为其他服务器仍有数据。',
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
        title: 'No response: did the write happen?',
        question:
          'A client sent a write, and its server crashed before responding. Did the write happen?',
        guesses: ['Yes', 'No', 'The client cannot know'],
        answer:
          'The client cannot know. This time it happened: {value} is in every log, including {node}’s. If {node} had crashed before forwarding the write, it would be in none. So a program must read to find out, or make its writes safe to retry.',
      },
      zh: {
        title: '没有应答：写入发生了吗？',
        question: '客户端发出了一次写入，它的服务器在应答之前宕机了。这次写入发生了吗？',
        guesses: ['发生了', '没有发生', '客户端无从知道'],
        answer:
          '客户端无从知道。这一次它发生了：{value} 在每份日志里，包括 {node} 的日志。假如 {node} 在转发之前就宕机，它就不会在任何日志里。因此程序必须去查看，或者让写入可以安全地重复。',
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
        title: 'Pause the lock holder',
        question:
          'A client holds the lock. It is paused for five seconds, and then continues to write to the store. What happens?',
        guesses: [
          'The lock keeps it out',
          'It overwrites newer data',
          'It asks for the lock again',
        ],
        answer:
          'It overwrites newer data. Its session expired after three seconds, and {next}’s client got the lock. When {old}’s client resumed, it still believed that it held the lock. The store accepted both writes, because it does not ask ZooKeeper.',
      },
      zh: {
        title: '暂停持锁的客户端',
        question: '一个客户端持有锁。它停顿了五秒，然后继续向存储写入。会发生什么？',
        guesses: ['锁会拦住它', '它覆盖了更新的数据', '它会重新申请锁'],
        answer:
          '它覆盖了更新的数据。三秒之后它的会话过期，{next} 的客户端得到了锁，而 {old} 的客户端醒来后仍以为锁在自己手里。存储两次写入都接受了，因为它不会去问 ZooKeeper。',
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
        title: 'Pause the lock holder, with fencing',
        question:
          'The lock holder is paused for five seconds. Locks are numbered, and the store rejects a number lower than one it has seen. What happens?',
        guesses: [
          'Only one client has the lock',
          'The store rejects the old holder',
          'Both writes are lost',
        ],
        answer:
          'The store rejects the old holder. Two clients believed that they held the lock: {old}’s client resumed with lock {low}, but the store had already seen lock {high}. This number is the fencing token, and only the store can check it.',
      },
      zh: {
        title: '暂停持锁的客户端，但有栅栏令牌',
        question:
          '持锁的客户端停顿了五秒。每把锁的编号都比前一把大，存储会拒绝比它见过的更小的编号。会发生什么？',
        guesses: ['只有一个客户端持有锁', '存储拒绝旧的持锁者', '两次写入都丢失'],
        answer:
          '存储拒绝旧的持锁者。有两个客户端以为自己持有锁：{old} 的客户端醒来时拿着 {low} 号锁，而存储已经见过 {high} 号锁。这个编号就是栅栏令牌（fencing token），只有存储能检查它。',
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
