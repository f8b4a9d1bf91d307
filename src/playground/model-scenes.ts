/** Scenes about Paxos. They show behaviours of the models, not of servers. */
import { adoptionPlay, duelPlay, type ModelPlay } from './model-play.ts';
import type { Question } from './scenes.ts';

export interface ModelScene extends Question {
  readonly play: () => ModelPlay;
}

export const modelScenes: readonly ModelScene[] = [
  {
    id: 'paxos-duel',
    play: duelPlay,
    right: 2,
    words: {
      en: {
        title: 'Paxos: dueling proposers',
        question:
          'P1 wants X and P2 wants Y. Each keeps outbidding the other with a higher proposal number. How long can this continue?',
        guesses: ['Until the slower one gives up', 'Three rounds at most', 'Forever'],
        answer:
          'Forever. The state after step {last} is the same as after step {first}, only with higher numbers. Paxos never chooses two values, but it may choose none. Electing a leader ends the duel, because only {leader} may then start a proposal.',
      },
      zh: {
        title: 'Paxos：两个提案者的对决',
        question: 'P1 想要 X，P2 想要 Y。双方不断用更大的提案编号压过对方。这样会持续多久？',
        guesses: ['直到较慢的一方放弃', '最多三轮', '永远持续'],
        answer:
          '永远持续：第 {last} 步之后，一切又和第 {first} 步之后一样，只是编号更大。绝不会选定两个值，但可能一个也选不定。选出一个领导者就能结束对决：从此只有 {leader} 可以发起提案。',
      },
    },
  },
  {
    id: 'paxos-adopts-a-value',
    play: adoptionPlay,
    right: 1,
    words: {
      en: {
        title: 'Paxos: why a value must be adopted',
        question:
          'A majority has accepted X. P2 wants Y, but A2 reports that it has already accepted X. What must P2 propose?',
        guesses: ['Y: its number is higher', 'X, the accepted value', 'Nothing at all'],
        answer:
          'X, the accepted value. When P2 proposed Y by mistake, two values were chosen: X by A1 and A2, and Y by A2 and A3. Any two majorities share an acceptor, so P2 always learns of a chosen value and can adopt it.',
      },
      zh: {
        title: 'Paxos：为什么必须沿用已有的值',
        question: '多数派已经接受了 X。P2 想要 Y，但从 A2 得知已经有 X。P2 必须提议什么？',
        guesses: ['Y：它的编号更大', 'X，已被接受的值', '什么都不提议'],
        answer:
          'X，已被接受的值。P2 先犯了一个错误，提议了 Y：于是 A1 和 A2 选定了 X，A2 和 A3 又选定了 Y。任意两个多数派都有共同的表决者，所以 P2 总能得知已选定的值，并沿用它。',
      },
    },
  },
];
