- name: Deploy one daemon on one host
  hosts: all
  gather_facts: false
  tasks:
    - name: Apply the desired state
      horaedb.cluster.daemon: "{{ tiny }}"
      register: __result

    - name: Show the result
      ansible.builtin.debug:
        msg: "RESULT {{ __result | to_json }}"
