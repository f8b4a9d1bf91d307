/** A candidate in an election of etcd3, which campaigns again after an error. */
import { alias, load, log, nodeId, serve, url } from './serve.mjs';

const client = new (load(alias).Etcd3)({ hosts: url });
// The default lease of 60 s would hardly let a leader change within a run.
const election = client.election('leader', 5);
let elected;

function runCampaign() {
  const campaign = election.campaign(nodeId);
  let hasFailed = false;
  campaign.on('elected', () => {
    if (!hasFailed) elected = campaign;
  });
  campaign.on('error', (error) => {
    log(error);
    if (hasFailed) return;
    hasFailed = true;
    elected = undefined;
    campaign.resign().catch(log);
    setTimeout(runCampaign, 1000);
  });
}
runCampaign();

serve({
  async role() {
    // A leader hears late that its lease has ended, so it claims the lead only while etcd has its key.
    const key = await elected?.getCampaignKey();
    const keys = key ? await client.getAll().keys() : [];
    return keys.some((one) => one.endsWith(key)) ? 'leader' : 'follower';
  },
});
