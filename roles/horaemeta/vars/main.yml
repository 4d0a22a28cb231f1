---
# The option `state` of the module `daemon`. Callers of converge.yml also set staged, stopped or absent.
__horaemeta_state: started
# During a takeover, the data directory and the path of the configuration still belong to the former daemon.
__horaemeta_beside_former: false
# Settings for the first start of a member that joins others (join_member.yml).
__horaemeta_joining: {}
__horaemeta_snapshot_files:
  - "{{ horaemeta_install_dir | normpath }}/take_snapshot.sh"
  - /etc/systemd/system/horaemeta-snapshot.service
  - /etc/systemd/system/horaemeta-snapshot.timer
