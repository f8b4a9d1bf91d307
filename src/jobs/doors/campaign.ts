/** Campaigns: the runs of one job on many machines. */

export type { Campaign, Numbered } from '../campaign/campaign.ts';
export { coordinate } from '../campaign/coordinator.ts';
export {
  appendRuns,
  type CampaignFiles,
  createCampaign,
  findCampaign,
  readRuns,
} from '../campaign/files.ts';
export { type CampaignRedis, closeRedis, openRedis } from '../campaign/redis.ts';
export {
  assist,
  type CampaignRuns,
  type CampaignWatcher,
  conduct,
  openRuns,
  portfolioRuns,
} from '../campaign/simulate.ts';
export type { Runner } from '../campaign/worker.ts';
