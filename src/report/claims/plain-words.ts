/**
 * What a reader has to know beside the verdict, by the id of the claim. It continues the words "True only if" where the
 * claim holds under a condition, and stands after "True." or "False." otherwise.
 */
import type { PageSentence } from './input.ts';

const sameParent: PageSentence = {
  en: 'the parent node is not deleted and created again, and its 32-bit counter does not overflow.',
  zh: '父节点没有删除后重建，它的 32 位计数器也没有溢出。',
};

const lastState: PageSentence = {
  en: 'you only need the latest state: changes before the client sets its watch again are not reported one by one.',
  zh: '只需要最后的状态：客户端再次监听之前的变化不会逐一报告。',
};

const safeOnDisk: PageSentence = {
  en: 'servers write it to disk before they acknowledge it, and the disks of a majority stay intact.',
  zh: '服务器先写入磁盘再确认，而且多数派的磁盘完好。',
};

export const plainWords: Readonly<Record<string, PageSentence>> = {
  P8: {
    en: 'a restarted acceptor still knows what it promised and accepted, so both must be on disk.',
    zh: '表决者重启后仍记得承诺过和接受过什么，所以两者都要写入磁盘。',
  },
  P9: {
    en: 'the timestamp is a round number with the server’s id; two clocks can show the same time.',
    zh: '时间戳是轮次加服务器编号；两个时钟可能显示同样的时间。',
  },
  Q1: {
    en: 'these servers also reach each other and still have their disks.',
    zh: '这些服务器还要彼此连通，而且磁盘完好。',
  },
  Q5: {
    en: 'you count leaders that can commit; an old one may believe for a moment that it still leads.',
    zh: '只计算能够提交的领导者；旧的领导者可能一度仍以为自己在领导。',
  },
  Q6: {
    en: 'The old leader keeps responding for a few seconds, until it notices that it has lost the majority.',
    zh: '旧的领导者会一直回答，直到几秒后发现自己失去了多数派。',
  },
  Q7: {
    en: 'you care about failures and fast writes; one more server still adds a reader and a copy.',
    zh: '看重的是容忍故障和写入速度；多一台服务器仍然多一个副本，多一台提供读取。',
  },
  Z3: safeOnDisk,
  Z4: {
    en: 'a new leader has started its epoch without it; until then, the next leader may still commit it.',
    zh: '新的领导者已经在没有它的情况下开始了自己的纪元；在那之前，下一任领导者仍可能提交它。',
  },
  Z9: {
    en: 'the leader has time to spare: observers do not vote, but it sends each of them every write.',
    zh: '领导者还有余力：observer 不投票，但领导者要把每次写入都发给它们。',
  },
  Z10: {
    en: 'you mean the work, which grows with every server; the wait grows only with the majority.',
    zh: '指的是工作量，它随每台服务器增加；等待时间只随多数派的大小增加。',
  },
  Z13: {
    en: 'you mean the protocol on paper; ZooKeeper’s followers send only the id of their last transaction and their epochs.',
    zh: '指的是论文中的协议；ZooKeeper 的 follower 只发送最后一个事务的编号和纪元。',
  },
  Z14: {
    en: 'the leader counts too: it takes more than half of all voters.',
    zh: '领导者自己也计算在内：需要有投票权的服务器中的过半。',
  },
  G3: {
    en: 'you look at one client: it never goes back in time, but two clients may see different moments.',
    zh: '只看一个客户端：它不会看到更旧的数据，但两个客户端可能看到不同的时刻。',
  },
  G4: safeOnDisk,
  G5: {
    en: 'clocks run at nearly the right speed: the bound is the sync limit and the session timeout together.',
    zh: '时钟的快慢基本准确：上限是 syncLimit 加会话超时。',
  },
  G6: {
    en: 'A server handles reads from its own copy, which may be stale, even after sync. A client that has just written reads its own write or a newer one.',
    zh: '服务器用自己的副本回答读取，数据可能是旧的，sync 之后也一样。刚写入过的客户端会读到自己写的值，或者更新的值。',
  },
  C3: {
    en: 'C is about writes; a server that was just cut off still serves reads, perhaps with stale data.',
    zh: 'C 指的是写入；刚被隔离的服务器仍会回答读取，数据可能是旧的。',
  },
  C4: {
    en: 'This was tested with this project’s own implementation of Eureka’s API, not with Eureka itself.',
    zh: '测试对象是本项目中采用 Eureka 接口的注册中心，不是 Eureka 本身。',
  },
  C5: {
    en: 'Each instance has one of the two. This was tested with this project’s own implementation of Nacos’ API, not with Nacos itself.',
    zh: '每个实例只能二选一。测试对象是本项目中采用 Nacos 接口的注册中心，不是 Nacos 本身。',
  },
  B4: {
    en: 'every key is read; keys that nobody reads stay inconsistent.',
    zh: '每个键都被读到；其余的键仍不一致。',
  },
  B5: { en: 'no hint is lost before it is delivered.', zh: '暂存的提示在送达之前没有丢失。' },
  B6: {
    en: 'replicas exchange removals too; heartbeats repair only what still exists.',
    zh: '副本也交换删除记录；心跳只能修复仍然存在的实例。',
  },
  D2: {
    en: 'the default setting was kept, and it limits the whole request, not only the data.',
    zh: '保留了默认设置，而且它限制的是整个请求，不只是数据。',
  },
  D4: {
    en: 'its session ends too; after a lost connection, the node stays until the session times out.',
    zh: '会话也结束了；连接断开后，节点会保留到会话超时。',
  },
  D6: sameParent,
  D10: lastState,
  D12: {
    en: 'that server belongs to the majority and is not behind what the client has already seen.',
    zh: '那台服务器属于多数派，而且不落后于客户端已经看到的数据。',
  },
  D13: {
    en: 'The ids must not depend on the clock alone, because a clock can jump backwards.',
    zh: '编号不能只依赖时钟，因为时钟可能回拨。',
  },
  D14: lastState,
  R1: {
    en: 'no holder is paused for longer than its session, or the storage checks fencing tokens.',
    zh: '持有者不会暂停得比会话还久，或者存储会检查栅栏令牌（fencing token）。',
  },
  R5: {
    en: 'One master is recorded. An old one that was paused may still believe that it leads.',
    zh: '登记的 Master 只有一个。被暂停过的旧 Master 可能还以为自己是。',
  },
  R7: sameParent,
  R8: {
    en: 'The latest configuration always arrives, but earlier versions may be skipped.',
    zh: '最后的配置一定会到达；中间的可能被跳过。',
  },
  R11: {
    en: 'the old master is fenced off: the log refuses its writes, or it is killed first.',
    zh: '旧的主节点被隔离：日志拒绝它的写入，或者先把它杀掉。',
  },
  I1: {
    en: 'clocks never go back and a failover loses no counter; which of them matters depends on the scheme.',
    zh: '时钟不回拨，主从切换也不丢失计数；哪一条重要取决于方案。',
  },
  I3: {
    en: 'they are of version 1 or 4; those of version 7 are ordered by time.',
    zh: '版本是 v1 或 v4；v7 按时间有序。',
  },
};
