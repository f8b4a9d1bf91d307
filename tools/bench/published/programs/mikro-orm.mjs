/** Stores entities of MikroORM in PostgreSQL, each in an explicit transaction. */
import { alias, load } from './library.mjs';

const { EntitySchema, MikroORM } = load('@mikro-orm/core');
const Item = new EntitySchema({
  name: 'Item',
  properties: { id: { type: 'number', primary: true }, value: { type: 'number' } },
});
let orm;

export async function start({ db: { url: clientUrl } }) {
  orm = await MikroORM.init({ driver: load(alias).PostgreSqlDriver, clientUrl, entities: [Item] });
}

export async function add(value) {
  const em = orm.em.fork();
  await em.begin();
  try {
    em.persist(em.create('Item', { value }));
    await em.commit();
  } catch (error) {
    await em.rollback();
    throw error;
  }
}

export const read = async () => (await orm.em.fork().find('Item', {})).map(({ value }) => value);
