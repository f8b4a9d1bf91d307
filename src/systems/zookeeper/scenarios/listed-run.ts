/** The request for the main job. */
export type { JobRequest } from './job-scenario.ts';
