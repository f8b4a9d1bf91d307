/** As `engines` of package.json says. */
export const NODE_NEEDED = 26;

export function isNodeRecent(version = process.versions.node): boolean {
  return Number.parseInt(version, 10) >= NODE_NEEDED;
}
