minor_changes:
  - The demo has a firewall, and can run the real daemons from upstream's images.
bugfixes:
  - If a registry or an unchecked URL is unavailable, playbooks use its last cached program and warn.
  - The checks of free space include programs from images and URLs, and the upload. A program that doesn't fit into the ssh user's home is sent to the
    install directory.
  - The controller's home may be read-only or missing.
  - bundle.yml - packages.txt lists nftables, and haproxy for HTTPS.
