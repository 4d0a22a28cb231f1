---
# A site that differs from the other scenarios: sudo with a small home, a large program, members with names, and firewalld. The tests deploy the cluster.
provisioner:
  inventory:
    group_vars:
      horaemeta:
        horaemeta_address: "{{ inventory_hostname }}"
