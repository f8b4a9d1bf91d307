/** A simulation of promises cannot begin in a promise reaction, and a test runs in one. */
export const outsidePromises = (work) =>
  new Promise((resolve, reject) => {
    setImmediate(() => {
      try {
        resolve(work());
      } catch (error) {
        reject(error);
      }
    });
  });
