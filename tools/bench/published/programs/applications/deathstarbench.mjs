/**
 * Adds each post to the timeline of its author. A timeline is one document, which the first post creates.
 *
 * The bug: two first posts of one user both find no timeline. Both insert one, and the unique index rejects the second.
 */
import { MongoClient } from 'mongodb';
import { HttpError, isFixed, listen } from './rest.mjs';

const db = new MongoClient(process.env.MONGODB_URI, { timeoutMS: 5000 }).db();
const timelines = db.collection('timelines');

async function addPost(user, post) {
  if (isFixed) return await timelines.updateOne({ user }, { $push: { posts: post } }, { upsert: true });
  if (await timelines.findOne({ user })) return await timelines.updateOne({ user }, { $push: { posts: post } });
  return await timelines.insertOne({ user, posts: [post] });
}

listen({
  async 'POST /users'({ body }) {
    const { insertedId } = await db.collection('users').insertOne({ name: body.name });
    return [201, { id: insertedId }];
  },
  async 'POST /users/:user/posts'({ user, body }) {
    // As in the original, the caller gets the message of the database.
    await addPost(user, body.post).catch((error) => {
      throw new HttpError(500, error.message);
    });
    return [201, {}];
  },
});
