/** Paths inside the "view", Medic's private mount of a container's files. build-view.sh creates them. */
export const VIEW = {
  journal: '/.medic/journal',
  /** Contains the PID of the container's main process, as the machine sees it. Missing if the container is stopped. */
  pidFile: '/.medic/pid',
  /** Lists the container paths visible in the view, one per line. Includes `/` if the image could be mounted. */
  shownFile: '/.medic/shown',
} as const;

/** The folder on the Docker or Podman machine where Medic records the steps that it ran, by container name. */
export const STATE_FOLDER = '/var/lib/medic-containers';
