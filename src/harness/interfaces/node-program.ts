/** How a node runs. Its working directory is its own; what it keeps below `data` is collected after the run. */
export interface NodeProgram {
  /** Program and arguments; in a container, what follows the entry point of the image. */
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** The working directory, as a path from the test file. Default: the node's own directory, which has `files` and `data`. */
  readonly cwd?: string;
  /** Text files by their paths in the working directory, written before the first start. */
  readonly files?: Readonly<Record<string, string>>;
  /**
   * The program refuses to run as root, as some databases do. Where the harness is root, the program sees itself and its
   * files as those of the user 65534 (`nobody`). Linux only; in a container the image decides.
   */
  readonly refusesRoot?: boolean;
  /** The user that runs the program and owns its directory: a name, `uid` or `uid:gid`. Processes need Linux for it. */
  readonly user?: string | number;
  /** Replaces the `image` of the system for this node or this start. */
  readonly image?: string;
  /** In a container: the absolute path at which the image keeps its data. The node's folder `data` is mounted there. */
  readonly dataPath?: string;
}
