/** Everything that Umpire creates in a Docker engine has labels: its run, and the process that owns the run. */

/** On containers and networks: the run. */
export const RUN_LABEL = 'umpire.run';
export const OWNER_LABEL = 'umpire.owner';
/** On images. */
export const IMAGE_LABEL = 'umpire.image';
