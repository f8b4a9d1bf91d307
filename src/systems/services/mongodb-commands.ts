/** The text of a MongoDB command in reports, such as `find orders filter: {_id: 7}`, and what that text shows. */
import type { Binary, Document } from 'mongodb';
import { shortened } from '../../base/plain-text.ts';
import type { CallMeaning } from '../../harness/interfaces/service-calls.ts';

const STRING_MAX = 100;
const ELEMENTS_MAX = 10;
/** Drivers add these fields by themselves. */
const OF_DRIVER =
  /^(\$db|\$clusterTime|\$readPreference|lsid|txnNumber|autocommit|cursor|ordered|singleBatch|batchSize|maxTimeMS|api[A-Z]\w+|recoveryToken)$/;
const LOGIN = /^(saslStart|saslContinue|authenticate|createUser|updateUser)$/;
const CONTROL =
  /^(saslStart|saslContinue|authenticate|logout|ping|buildInfo|getParameter|connectionStatus|(start|end|refresh)Sessions?|killCursors|abortTransaction)( |$)/i;
const READ =
  /^(find|getMore|aggregate|count|distinct|explain|list(Collections|Indexes|Databases)|(coll|db)Stats|serverStatus|replSetGetStatus)( |$)/i;
const WRITING_STAGE = /[{ ]\$(out|merge): /;
const STRING = /"(?:[^"\\]|\\.)*"/g;
/** A value follows a colon, a comma or a bracket, and is no name of a field. */
const LITERAL = /(?<=: |, |\[)(\w+\(\?\)|-?\d[\d.e+-]*|true|false|null|…)(?=[,\]}]| |$)/g;
/** An index or an id in the name of a field, as in `items.3.count`. */
const NUMBERED_NAME = /(?<=[{ .])(\d+|[\da-f-]{24,})(?=[.:])/g;
/** The length of a list depends on the data. */
const REPEATED = /(?<=\[)(.+?)(?:, \1|, \?)+(?=\])/g;
const JOINED = /[{ ](?:from|coll|into|\$unionWith|\$out|\$merge): "([^"]+)"/g;

/** A value as mongosh prints it. */
export function valueText(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(shortened(value, STRING_MAX));
  if (value instanceof Date) return `ISODate("${value.toJSON()}")`;
  if (Array.isArray(value)) {
    const texts = value.slice(0, ELEMENTS_MAX).map(valueText);
    return `[${texts.join(', ')}${value.length > ELEMENTS_MAX ? ', …' : ''}]`;
  }
  if (typeof value !== 'object' || value === null) return `${value}`;
  const { _bsontype: type, pattern } = value as Document;
  if (typeof type !== 'string') return `{${fieldsText(Object.entries(value))}}`;
  const isBinary = type === 'Binary' && value.constructor.name === 'Binary';
  const text = isBinary ? (value as Binary).toString('base64') : `${pattern ?? value}`;
  return `${type}(${valueText(text)})`;
}

const fieldsText = (fields: readonly (readonly [string, unknown])[]): string =>
  fields.map(([name, value]) => `${name}: ${valueText(value)}`).join(', ');

export function commandText(command: Document): string {
  const [[name, subject] = ['', ''], ...fields] = Object.entries(command);
  if (LOGIN.test(name)) return name;
  if (name === 'getMore') return `getMore ${command.collection}`;
  const own = fields.filter(([field]) => !OF_DRIVER.test(field));
  // A session with causal consistency adds the time of its last operation.
  const steady = own.filter(([field, value]) => field !== 'readConcern' || 'level' in value);
  const words = [name, typeof subject === 'string' ? subject : '', fieldsText(steady)];
  return CONTROL.test(name) ? name : words.filter(Boolean).join(' ');
}

export function mongodbMeaningOf(text: string): CallMeaning {
  const [, command = '', collection] = /^(\S*)(?: (\S*[^\s:])(?= |$))?/.exec(text) ?? [];
  if (CONTROL.test(command)) return { name: command, effect: 'control', data: [] };
  if (command === 'commitTransaction') return { name: command, effect: 'commit', data: [] };
  const shape = text
    .replace(STRING, '?')
    .replace(LITERAL, '?')
    .replace(NUMBERED_NAME, '?')
    .replace(REPEATED, '$1');
  // New documents differ in their optional fields.
  const name = command === 'insert' ? `insert ${collection}` : shape;
  const joined = command === 'aggregate' ? Array.from(text.matchAll(JOINED), ([, one]) => one) : [];
  const data = [collection, ...joined].filter((one) => one !== undefined);
  if (READ.test(command) && !WRITING_STAGE.test(shape)) return { name, effect: 'read', data };
  return { name, effect: 'write', data: collection === undefined ? undefined : data };
}
