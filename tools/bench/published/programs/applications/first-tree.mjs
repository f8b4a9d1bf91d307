/**
 * Manages the members of organizations, and refuses to demote the last administrator.
 *
 * The bug: the last two administrators are demoted at the same time. Each request sees the other administrator, so both succeed.
 */
import { HttpError, isFixed, listen, one } from './rest.mjs';
import { pool, transaction } from './stores.mjs';

async function hasAdmin(db, organization, except = 0) {
  const query = "SELECT FROM members WHERE organization_id = $1 AND role = 'admin' AND id <> $2 LIMIT 1";
  return (await db.query(query, [organization, except])).rowCount > 0;
}

/** Returns undefined if the change would leave no administrator. */
async function changeRole(db, { id, organization_id }, role) {
  if (isFixed) await db.query('SELECT FROM organizations WHERE id = $1 FOR NO KEY UPDATE', [organization_id]);
  if (role !== 'admin' && !(await hasAdmin(db, organization_id, id))) return undefined;
  return await one('UPDATE members SET role = $2 WHERE id = $1 RETURNING *', [id, role], db);
}

listen({
  'POST /organizations': async ({ body }) => [201, await one('INSERT INTO organizations (name) VALUES ($1) RETURNING *', [body.name])],
  async 'POST /organizations/:id/members'({ id, body }) {
    if (body.role !== 'admin' && !(await hasAdmin(pool, id))) throw new HttpError(422, 'The first member must be an administrator.');
    const add = 'INSERT INTO members (organization_id, name, role) SELECT id, $2, $3 FROM organizations WHERE id = $1 RETURNING *';
    return [201, await one(add, [id, body.name, body.role])];
  },
  async 'PATCH /members/:id'({ id, body }) {
    const member = await one('SELECT * FROM members WHERE id = $1', [id]);
    const changed = await transaction((db) => changeRole(db, member, body.role));
    if (changed === undefined) throw new HttpError(422, 'The last administrator cannot be demoted.');
    return [200, changed];
  },
});
