/** The parts that the generated pages share. */
import { markdownTable } from 'markdown-table';

export function page(title: string, blocks: readonly string[]): string {
  const notice = 'This page is generated from the code by `npm run reference`. Do not edit it.';
  return `${[`# ${title}`, notice, ...blocks].filter((block) => block !== '').join('\n\n')}\n`;
}

export const code = (text: string): string => `\`${text}\``;

/** Empty if there are no rows. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  const cell = (text: string): string => text.replaceAll('|', '\\|').replace(/\s+/g, ' ');
  const cells = [head, ...rows].map((row) => row.map(cell));
  return markdownTable(cells, { alignDelimiters: false });
}
