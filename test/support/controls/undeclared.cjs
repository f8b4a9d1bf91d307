// A module that is correct on Node.js, where each process has its own undeclared variable `node`.
let count = 0;
exports.start = async ({ id }) => {
  await new Promise((later) => setTimeout(later, 100));
  node = id;
};
exports.generate = () => `${node}-${++count}`;
