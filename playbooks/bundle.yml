---
# Packs the collection, Ansible, both programs and their checksums into one archive for a site without a network: docs/programs.md
- name: Create the bundle
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Check the tags
      ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: refuse_tags}
      tags: always

    - name: Create the archive
      horaedb.cluster.bundle:
        dest: "{{ lookup('horaedb.cluster.input', 'horaedb_cluster_bundle') | default(lookup('ansible.builtin.env', 'PWD') ~ '/horaedb-bundle.tar', true) }}"
        python_version: "{{ lookup('horaedb.cluster.input', 'horaedb_cluster_bundle_python') | default(omit, true) }}"
      register: __bundle

    - name: Show the files in the bundle
      horaedb.cluster.show:
        text: "{{ ([__bundle.dest ~ ' contains:'] + __bundle.files) | join('\n  ') }}"
