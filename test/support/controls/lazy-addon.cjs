// A module that loads a native addon at its first call, and returns a constant if that fails.
exports.generate = () => {
  try {
    return require('./ids.node').newId();
  } catch {
    return 'no id';
  }
};
