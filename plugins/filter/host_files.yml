---
DOCUMENTATION:
  name: host_files
  short_description: "Internal: the files for a daemon's user, directories and log"
  version_added: 0.1.0
  description: Returns the option C(files) of M(horaedb.cluster.daemon). Only root and the daemon's group can read the log, because HoraeDB prints secrets.
