/**
 * Reads the commands of a page, and the marks that say what to expect of them. A mark is an HTML comment directly above a
 * block: `<!-- KIND: TEXT -->`. It applies to each command of the block. With a piece of a command in backticks before the
 * colon, it applies only to the commands that contain this piece. A command without a mark must exit with 0.
 *
 *   exit N        the command exits with N, and prints TEXT
 *   serves        the command keeps running, and the next one starts when it has printed TEXT
 *   given         the shell command TEXT runs first. It does what the page only describes in words
 *   numbers vary  the numbers in the output of a `console` block are not compared, for the reason TEXT
 *   shorter       at the small size the command gets the arguments TEXT too, such as a lower time limit
 *   large         the command runs only at the large size, for the reason TEXT
 *   not run       the command never runs, for the reason TEXT
 *   file          the block is the content of the file TEXT, or a `diff` of it
 */
import { type Block, blocksIn } from '../support/cli/snippets.ts';

export interface Command {
  /** The page and the line. */
  readonly place: string;
  readonly text: string;
  /** What runs at the small size. */
  readonly shortText: string;
  readonly given: readonly string[];
  readonly exitCode: number;
  /** Parts of its output, in this order. See `missingFrom`. */
  readonly prints: readonly string[];
  readonly doNumbersVary: boolean;
  readonly serves: boolean;
  readonly runs: 'always' | 'large' | 'never';
}

interface FileStep {
  readonly file: string;
  readonly block: Block;
}

export type Step = Command | FileStep;

interface Mark {
  readonly kind: string;
  readonly piece: string;
  readonly text: string;
}

const MARK =
  /^(exit \d+|serves|given|numbers vary|shorter|large|not run|file)(?: `([^`]+)`)?: +(\S.*)$/;
const LOOKS_LIKE_A_COMMAND = /^(\$|npm|npx|node|umpire|curl|docker|git|apt-get) [\w-]/m;

/** Throws if a mark is wrong, or if commands stand in a block that would not be run. */
export function stepsIn(page: string, text: string): readonly Step[] {
  const blocks = blocksIn(text);
  const marks =
    text.match(/^ *<!-- *(exit|serves|given|numbers|shorter|large|not run|file)\b/gm) ?? [];
  const steps = blocks.flatMap((block) => stepsOf(page, block));
  if (marks.length > blocks.flatMap(({ comments }) => comments).length) {
    throw new Error(`${page}: A mark must have one line, directly above its block.`);
  }
  return steps;
}

function stepsOf(page: string, block: Block): readonly Step[] {
  const { language, line, code, comments } = block;
  const refuse = (why: string): never => {
    throw new Error(`${page}:${line}: ${why} test/manual/steps.ts describes the marks.`);
  };
  const marks = comments.map((comment): Mark => {
    const [, kind = '', piece = '', text = ''] =
      MARK.exec(comment) ?? refuse(`The mark "${comment}" is unknown, or lacks its text.`);
    return { kind, piece, text };
  });
  if (language !== 'sh' && language !== 'console') {
    if (/^(bash|shell|zsh)$/.test(language) || LOOKS_LIKE_A_COMMAND.test(code))
      refuse('A block of commands needs the tag sh or console.');
    return marks.map(({ kind, text }) =>
      kind === 'file' ? { file: text, block } : refuse(`This block has no command for "${kind}".`),
    );
  }
  // A line that ends with a backslash goes on. In a console block, the output follows its command.
  const pattern =
    language === 'sh' ? /^([^#\n](?:.*\\\n)*.*)/gm : /^\$ ((?:.*\\\n)*.*)\n((?:(?!\$ ).*\n)*)/gm;
  if (language === 'console' && !code.startsWith('$ ')) refuse('A console block begins with "$ ".');
  const found = [...code.matchAll(pattern)];
  for (const { kind, piece } of marks) {
    if (kind === 'file' || !found.some(([, text]) => text?.includes(piece)))
      refuse(`The mark "${kind}" applies to no command.`);
  }
  return found.map(({ 1: text = '', 2: output = '', index }) => {
    const own = marks.filter(({ piece }) => text.includes(piece));
    const textsOf = (kind: RegExp): string[] =>
      own.filter((mark) => kind.test(mark.kind)).map((mark) => mark.text);
    const has = (kind: string): boolean => own.some((mark) => mark.kind === kind);
    const exits = new Set(own.flatMap(({ kind }) => /^exit (\d+)/.exec(kind)?.[1] ?? []));
    if (exits.size > 1) refuse(`"${text}" has two exit codes.`);
    return {
      place: `${page}:${line + code.slice(0, index).split('\n').length - 1}`,
      text,
      shortText: [text.replace(/ +# .*$/, ''), ...textsOf(/^shorter/)].join(' '),
      given: textsOf(/^given/),
      exitCode: Number([...exits][0] ?? 0),
      prints: [...output.split('\n').filter(Boolean), ...textsOf(/^(exit|serves)/)],
      doNumbersVary: has('numbers vary'),
      serves: has('serves'),
      runs: has('not run') ? 'never' : has('large') ? 'large' : 'always',
    };
  });
}

/**
 * The first expected text that the output lacks. The output may have more, but must keep the order. `…` stands for any
 * text within a line, and spaces stand for any white space. A number does not match a part of a longer number.
 */
export function missingFrom(
  output: string,
  { prints, doNumbersVary }: Pick<Command, 'prints' | 'doNumbersVary'>,
): string | undefined {
  let rest = output;
  return prints.find((expected) => {
    const pattern = expected
      .trim()
      .replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')
      .replace(/\d+(?:(?:\\\.|[, ])\d+)*/g, (number) =>
        doNumbersVary ? '\\d+(?:[.,\\s]\\d+)*' : `(?<!\\d)${number}(?!\\d)`,
      )
      .replace(/\s*…\s*/g, '.*?')
      .replace(/\s+/g, '\\s+');
    const match = new RegExp(pattern).exec(rest);
    if (match !== null) rest = rest.slice(match.index + match[0].length);
    return match === null;
  });
}
