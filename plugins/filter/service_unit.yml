---
DOCUMENTATION:
  name: service_unit
  short_description: "Internal: the systemd unit of a daemon"
  version_added: 0.1.0
  description: Returns the option C(unit) of M(horaedb.cluster.daemon). The input has the arguments of C(service_unit) in C(render/systemd_unit.py).
