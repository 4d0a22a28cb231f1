---
# Settings for all scenarios. Molecule merges a scenario's own molecule.yml over it.
prerun: false # else molecule installs a copy of the collection, and that copy is what gets tested
driver:
  name: default
platforms:
  - {name: meta1, groups: [horaemeta]}
  - {name: meta2, groups: [horaemeta]}
  - {name: meta3, groups: [horaemeta]}
  - {name: db1, groups: [horaedb]}
  - {name: db2, groups: [horaedb]}
  - {name: db3, groups: [horaedb]}
provisioner:
  name: ansible
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
  playbooks:
    create: ${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/create.yml
    destroy: ${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/destroy.yml
  inventory:
    group_vars:
      all:
        horaemeta_binary: >-
          {{ lookup('ansible.builtin.env', 'HORAE_META_BIN', default=lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') ~ '/build/horaemeta-server') }}
        horaedb_binary: >-
          {{ lookup('ansible.builtin.env', 'HORAE_DB_BIN', default=lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') ~ '/build/horaedb-server') }}
verifier:
  name: testinfra
scenario:
  create_sequence:
    - create
  converge_sequence:
    - create
    - converge
  destroy_sequence:
    - destroy
  # In most scenarios the tests deploy the hosts.
  test_sequence: [destroy, create, verify, destroy]
