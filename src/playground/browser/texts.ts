/** Everything that the page says, in its languages. */
import { counted } from '../../base/counted.ts';
import { letterOf } from '../acts.ts';
import type { JudgedCall, Ruling } from '../judge.ts';
import type { Match } from '../match.ts';
import type { Step } from '../model-play.ts';
import type { Note } from '../notes.ts';
import type { Language } from '../scenes.ts';

const en = {
  about: 'Real ZooKeeper-compatible servers, running in this page',
  claims: 'True or false?',
  share: 'Copy link',
  copied: 'The link is copied.',
  notCopied:
    'The browser did not allow access to the clipboard. Copy the link from the address bar.',
  otherLanguage: '中文',
  match: 'Simulation',
  time: 'Time',
  play: 'Play',
  halt: 'Pause',
  step: '+0.1 s',
  pace: 'Speed',
  slower: 'Very slow',
  slow: 'Slow',
  real: 'Real time',
  click: 'Click a server to',
  kill: 'stop it',
  losePower: 'power it off',
  pause: 'pause it',
  cut: 'cut it off',
  setClock: 'change its clock',
  repair: 'Repair all',
  questions: 'Guess first, then see',
  events: 'What happened',
  servers: 'Servers',
  work: 'Clients',
  register: 'write and read',
  lock: 'use a fenced lock',
  'unfenced-lock': 'use an unfenced lock',
  store: 'Writes to the shared store',
  holds: 'lock {grant}',
  waits: 'waiting',
  taken: '{server} writes with lock {grant}',
  overwrites: '{server} overwrites it with lock {grant}',
  refused: '{server} is rejected with lock {grant}',
  lockLead:
    'The clients take turns holding a lock, and the holder writes to a store outside ZooKeeper. Click a client to pause it. The checker shows IN until an old holder overwrites newer data, and then OUT.',
  oneStep: 'One step',
  modelLead:
    'This is a model of Paxos. Proposers (P) send numbered proposals to acceptors (A). A value is chosen when two acceptors accept it. OUT means that two different values were chosen.',
  wants: 'wants {value}',
  promised: 'promised {ballot}',
  accepted: 'has {value} ({ballot})',
  bug: 'Bug',
  noBug: 'none',
  'half-is-enough': 'half counts as a majority',
  'ack-before-flush': 'acknowledge before flush',
  write: 'Write a new value',
  read: 'Read the latest value',
  plainRead: 'Plain read of this server’s copy',
  'cut-client': 'Disconnect this client',
  'join-client': 'Reconnect this client',
  'pause-client': 'Pause this client',
  'resume-client': 'Resume this client',
  title: 'Stop a server. See who takes over.',
  lead: 'Each server has a copy of one value, and a client that writes and reads it. Every write needs a majority. The checker shows IN while all results are correct, and OUT after a wrong result. You can click clients too.',
  leave: 'More questions',
  right: 'Right.',
  wrong: 'Not quite.',
  watch: 'Watch.',
  leading: 'leader',
  votes: 'votes for',
  looking: 'looking for a leader',
  dead: 'stopped',
  paused: 'paused',
  wrote: 'wrote',
  got: 'read',
  unanswered: 'no response',
  isCut: 'cut off',
  clock: 'clock {hours} h',
  nothing: 'nothing',
  answered: 'succeeded',
  vote: 'vote',
  writing: 'write',
  other: 'other message',
  checking: 'Checking the results…',
  calledOut: 'OUT: the checker finds a violation.',
  ended: 'A simulation ends after ten minutes. Change a setting to start a new one.',
  openedLink:
    'Paused at the moment of the link. Click the timeline to go back, or press Play to continue.',
  foreignLink:
    'This replay differs from the original. Either another version of the playground made the link, or the end of the link is missing.',
  brokenLink:
    'This link is incomplete or damaged, so a new simulation has started. Copy the whole link and try again.',
};

const zh: typeof en = {
  about: '兼容 ZooKeeper 的真实服务器，就在本页中运行',
  claims: '对还是错？',
  share: '复制链接',
  copied: '链接已复制。',
  notCopied: '浏览器不允许访问剪贴板。请从地址栏复制链接。',
  otherLanguage: 'English',
  match: '模拟',
  time: '时间',
  play: '播放',
  halt: '暂停',
  step: '+0.1 秒',
  pace: '速度',
  slower: '很慢',
  slow: '慢',
  real: '实时',
  click: '点击服务器',
  kill: '使其宕机',
  losePower: '使其断电',
  pause: '使其暂停',
  cut: '将其隔离',
  setClock: '拨动时钟',
  repair: '全部修复',
  questions: '先猜，再看',
  events: '发生了什么',
  servers: '服务器',
  work: '客户端',
  register: '读写一个值',
  lock: '共用锁，有栅栏令牌',
  'unfenced-lock': '共用锁，无栅栏令牌',
  store: '对共享存储的写入',
  holds: '{grant} 号锁',
  waits: '等待',
  taken: '{server} 用 {grant} 号锁写入',
  overwrites: '{server} 用 {grant} 号锁将其覆盖',
  refused: '{server} 的 {grant} 号锁被拒绝',
  lockLead:
    '客户端轮流使用一把锁。持有锁的客户端向 ZooKeeper 之外的存储写入。点击客户端可以让它暂停。检查器显示 IN；一旦旧的持锁者覆盖了新数据，就显示 OUT。',
  oneStep: '走一步',
  modelLead:
    '这是 Paxos 的模型。提案者（P）向表决者（A）发送带编号的提案。两个表决者接受后，值就选定。OUT 表示选定了两个不同的值。',
  wants: '想要 {value}',
  promised: '已承诺 {ballot}',
  accepted: '持有 {value}（{ballot}）',
  bug: '缺陷',
  noBug: '无',
  'half-is-enough': '一半就算多数',
  'ack-before-flush': '磁盘写妥之前就应答',
  write: '写入新值',
  read: '读取最新值',
  plainRead: '普通读取（这台服务器的副本）',
  'cut-client': '断开它的连接',
  'join-client': '修复它的连接',
  'pause-client': '暂停这个客户端',
  'resume-client': '恢复这个客户端',
  title: '点停一台服务器，看看谁来接替。',
  lead: '每台服务器保存同一个值的副本，它的客户端不断读写这个值。每次写入都需要多数派。结果都正确时检查器显示 IN，出现错误结果后显示 OUT。客户端也可以点击。',
  leave: '更多问题',
  right: '答对了。',
  wrong: '不完全对。',
  watch: '请看。',
  leading: '领导者',
  votes: '投票给',
  looking: '寻找领导者',
  dead: '已宕机',
  paused: '已暂停',
  wrote: '写入',
  got: '读到',
  unanswered: '无应答',
  isCut: '已断开',
  clock: '时钟 {hours} 小时',
  nothing: '空',
  answered: '成功',
  vote: '投票',
  writing: '写入',
  other: '其他消息',
  checking: '正在检查结果……',
  calledOut: 'OUT：检查器发现违规。',
  ended: '模拟在十分钟后结束。更改任一设置即可开始新的模拟。',
  openedLink: '已暂停在链接记录的时刻。点击时间轴可以回看，按“播放”可以继续。',
  foreignLink: '这次重放与原来的不同。链接可能来自本页的另一个版本，也可能缺少了结尾。',
  brokenLink: '此链接不完整或已损坏，因此开始了新的模拟。请复制完整链接后重试。',
};

export type Texts = typeof en;

export const texts: Readonly<Record<Language, Texts>> = { en, zh };

/** Puts facts into the places of a text that name them in braces. */
export function fill(text: string, facts: Readonly<Record<string, string>>): string {
  return text.replace(/\{(\w+)\}/g, (_, name: string) => facts[name] ?? `{${name}}`);
}

export function secondsOf(us: number): string {
  return (us / 1e6).toFixed(1);
}

/** With its sign: `+1`. */
export function hoursOf(offsetMs: number): string {
  const hours = Math.round(offsetMs / 36_000) / 100;
  return hours > 0 ? `+${hours}` : `${hours}`.replace('-', '−');
}

/** `A, B and C`. */
export function listOf(nodes: readonly number[], language: Language): string {
  const letters = [...nodes].sort((a, b) => a - b).map(letterOf);
  if (language === 'zh') return letters.join('、');
  const last = letters.pop() ?? '';
  return letters.length === 0 ? last : `${letters.join(', ')} and ${last}`;
}

/** Undefined for what the page does not mention. */
export function sentenceOf(note: Note, language: Language): string | undefined {
  const isChinese = language === 'zh';
  if (note.kind === 'two-holders') {
    const clients = listOf(note.clients, language);
    return isChinese
      ? `${clients} 的客户端都以为自己持有锁。`
      : `The clients of ${clients} both believe that they hold the lock.`;
  }
  if (note.kind === 'written-anyway') {
    return isChinese
      ? `${note.value} 仍然写入了：多数服务器保存了它。`
      : `${note.value} was committed anyway, because a majority has it.`;
  }
  if ('nodes' in note) {
    const nodes = listOf(note.nodes, language);
    if (note.kind === 'mend') return isChinese ? '网络已修复。' : 'The network is healed.';
    return isChinese
      ? `${nodes} 被隔离。`
      : `${nodes} ${note.nodes.length > 1 ? 'are' : 'is'} cut off.`;
  }
  const server = letterOf(note.node);
  switch (note.kind) {
    case 'first-write':
      return isChinese
        ? `新领导者 ${letterOf(note.leader)} 之下的第一次写入：${server} 的客户端写入 ${note.value}。`
        : `First write under the new leader ${letterOf(note.leader)}: ${server}’s client wrote ${note.value}.`;
    case 'first-read': {
      const value = note.value ?? texts[language].nothing;
      return isChinese
        ? `新领导者 ${letterOf(note.leader)} 之下的第一次读取：${server} 的客户端读到 ${value}。`
        : `First read under the new leader ${letterOf(note.leader)}: ${server}’s client read ${value}.`;
    }
    case 'split-brain':
      return isChinese
        ? `脑裂：${letterOf(note.leader)} 已经当选，${server} 却仍在提交写入。`
        : `Split brain: ${server} still commits writes, although ${letterOf(note.leader)} has been elected.`;
    case 'no-answer':
      return isChinese
        ? `${server} 的客户端写入 ${note.value}，没有得到应答。`
        : `${server}’s client gets no response to its write of ${note.value}.`;
    case 'kill':
    case 'lose-power': {
      const wasLeader = note.wasLeading ? (isChinese ? '（领导者）' : ', the leader,') : '';
      if (note.kind === 'kill')
        return isChinese ? `${server}${wasLeader}宕机。` : `${server}${wasLeader} stops.`;
      return isChinese ? `${server}${wasLeader}断电。` : `${server}${wasLeader} loses power.`;
    }
    case 'start':
      return isChinese ? `${server} 重新启动。` : `${server} restarts.`;
    case 'pause':
      return isChinese ? `${server} 暂停。` : `${server} is paused.`;
    case 'resume':
      return isChinese ? `${server} 继续运行。` : `${server} resumes.`;
    case 'set-clock':
      if (note.offsetMs === 0)
        return isChinese ? `${server} 的时钟已校准。` : `${server}’s clock is correct again.`;
      return isChinese
        ? `${server} 的时钟被拨动 ${hoursOf(note.offsetMs)} 小时。`
        : `${server}’s clock is off by ${hoursOf(note.offsetMs)} h.`;
    case 'cut-client':
      return isChinese ? `${server} 的客户端断开连接。` : `${server}’s client is cut off.`;
    case 'join-client':
      return isChinese ? `${server} 的客户端恢复连接。` : `${server}’s client is reconnected.`;
    case 'pause-client':
      return isChinese ? `${server} 的客户端暂停。` : `${server}’s client is paused.`;
    case 'resume-client':
      return isChinese ? `${server} 的客户端继续运行。` : `${server}’s client resumes.`;
    case 'leads':
      return isChinese
        ? `${server} 成为第 ${note.epoch} 任领导者。`
        : `${server} is elected leader for epoch ${note.epoch}.`;
    case 'steps-down':
      return isChinese
        ? `${server} 失去多数派，退位。`
        : `${server} has no majority and steps down.`;
    case 'discards': {
      const values = note.values.join(', ');
      return isChinese
        ? `${server} 丢弃 ${values}：多数派从未保存它。`
        : `${server} discards ${values}: no majority had it.`;
    }
    case 'crashes':
      return isChinese ? `${server} 自行终止：${note.reason}` : `${server} crashed: ${note.reason}`;
    case 'looks':
      return undefined;
  }
}

/** One step of a Paxos model. */
export function stepSentence(step: Step, language: Language): string {
  const { kind, value, ballot, reported, isMistaken } = step;
  const [p, a] = [`P${step.proposer}`, `A${step.acceptor}`];
  if (language === 'zh') {
    switch (kind) {
      case 'begin':
        return `${p} 以编号 ${ballot} 发起提案。`;
      case 'promise':
        return `${a} 承诺编号 ${ballot}${reported ? `，并告知已有 ${reported.value}` : ''}。`;
      case 'refuse':
        return `${a} 拒绝 ${p} 的编号 ${ballot}：它承诺过更大的编号。`;
      case 'propose':
        return isMistaken ? `${p} 犯了错误，提议 ${value}。` : `${p} 提议 ${value}。`;
      case 'accept':
        return `${a} 接受编号 ${ballot} 的 ${value}。`;
      case 'elect':
        return `${p} 当选为领导者。`;
      case 'return':
        return `回到提问时：这次 ${p} 不犯错误。`;
    }
  }
  switch (kind) {
    case 'begin':
      return `${p} starts proposal ${ballot}.`;
    case 'promise':
      return `${a} makes a promise for proposal ${ballot}${reported ? `, and reports that it has accepted ${reported.value}` : ''}.`;
    case 'refuse':
      return `${a} rejects ${p}’s proposal ${ballot}, because it has promised a higher number.`;
    case 'propose':
      return isMistaken ? `By mistake, ${p} proposes ${value}.` : `${p} proposes ${value}.`;
    case 'accept':
      return `${a} accepts ${value} in proposal ${ballot}.`;
    case 'elect':
      return `${p} is elected as leader.`;
    case 'return':
      return `Back to the question: now ${p} makes no mistake.`;
  }
}

/** The verdict on the values that the acceptors have chosen. */
export function ruledChosen(chosen: readonly string[], language: Language): string {
  const [first = '', second] = chosen;
  if (language === 'zh') {
    if (second !== undefined) return `选定了两个值：${first} 和 ${second}。`;
    return first === '' ? '还没有选定任何值。' : `选定了 ${first}：多数派接受了它。`;
  }
  if (second !== undefined) return `Two values are chosen: ${first} and ${second}.`;
  return first === ''
    ? 'No value is chosen yet.'
    : `${first} is chosen: a majority has accepted it.`;
}

/** One call as evidence: `A’s client read 6`. */
export function evidenceOf({ client, f, value }: JudgedCall, language: Language): string {
  const server = letterOf(client);
  if (f === 'store') {
    return language === 'zh'
      ? `${server} 的客户端用 ${value} 号锁写入`
      : `${server}’s client wrote with lock ${value}`;
  }
  const shown = value ?? texts[language].nothing;
  if (language === 'zh') return `${server} 的客户端${f === 'write' ? '写入' : '读到'} ${shown}`;
  return `${server}’s client ${f === 'write' ? 'wrote' : 'read'} ${shown}`;
}

/** Explains the verdict on the match up to `atUs`. */
export function ruled(
  { verdict, outUs = 0 }: Ruling,
  { lock, calls }: Match,
  atUs: number,
  language: Language,
): string {
  const isChinese = language === 'zh';
  if (verdict === 'out') {
    const time = secondsOf(outUs);
    if (lock !== undefined) {
      return isChinese
        ? `第 ${time} 秒出现违规：旧的持锁者覆盖了新持锁者的数据。`
        : `Violation at ${time} s: an old lock holder overwrote the data of a newer holder.`;
    }
    return isChinese
      ? `第 ${time} 秒出现违规：单台服务器绝不会依次返回这些结果。`
      : `Violation at ${time} s: a single server could never return these results in this order.`;
  }
  if (verdict === 'unsure') {
    return isChinese
      ? '未应答的写入太多，检查器无法判定。'
      : 'The checker cannot decide, because too many writes got no response.';
  }
  if (lock !== undefined) {
    const writes = lock.writes.between(0, atUs).length;
    return isChinese
      ? `${writes} 次存储写入中没有违规：没有旧的持锁者覆盖新数据。`
      : `No violation in ${counted(writes, 'write')} to the store: no old lock holder has overwritten newer data.`;
  }
  const ended = calls.between(0, atUs);
  const checked = ended.filter(({ f }) => f !== 'plain-read').length;
  if (checked < ended.length) {
    return isChinese
      ? `已检查的 ${checked} 次调用中没有违规。普通读取不在检查之列，因为 ZooKeeper 允许它返回旧数据。`
      : `No violation in ${counted(checked, 'checked call')}. Plain reads are not checked, because ZooKeeper allows them to return stale data.`;
  }
  return isChinese
    ? `${checked} 次调用中没有违规：单台服务器也可能返回同样的结果。`
    : `No violation in ${counted(checked, 'call')}: a single server could have returned the same results.`;
}
