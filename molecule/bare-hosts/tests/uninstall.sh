# Move the preinstalled packages into a repository on this host, because tests download nothing. An empty package stands for the exporter's recommendation.
set -eu
packages=$(dpkg-query -Wf '${db:Status-Abbrev}${Package}\n' | sed -n 's/^ii //p' | grep -xE 'haproxy|nftables|rsync|socat|promtool|prometheus(-alertmanager|-node-exporter)?')
recommended=prometheus-node-exporter-collectors
mkdir -p /srv/repository/$recommended/DEBIAN
cd /srv/repository
printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: empty\n' $recommended >$recommended/DEBIAN/control
for package in $packages; do
  mkdir -p "$package/DEBIAN"
  dpkg -L "$package" | while read -r path; do [ ! -e "$path" ] || { [ -L "$path" ] && [ -d "$path" ]; } || echo "${path#/}"; done |
    tar -C / --no-recursion -cT - | tar -C "$package" -x
  dpkg -s "$package" | grep -vE '^(Status:|Conffiles:| /)' >"$package/DEBIAN/control"
  for script in preinst postinst; do [ ! -e "/var/lib/dpkg/info/$package.$script" ] || cp "/var/lib/dpkg/info/$package.$script" "$package/DEBIAN/$script"; done
done
for package in $packages $recommended; do
  dpkg-deb -Znone --build "$package" >&2
  cat "$package/DEBIAN/control"
  printf 'Filename: ./%s.deb\nSize: %s\nSHA256: %.64s\n\n' "$package" "$(stat -c %s "$package.deb")" "$(sha256sum "$package.deb")"
done >Packages
DEBIAN_FRONTEND=noninteractive apt-get purge --yes $packages
rm -f /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/*mmdebstrap*
echo 'deb [trusted=yes] file:/srv/repository ./' >/etc/apt/sources.list
apt-get update
apt-get install --simulate prometheus-node-exporter | grep "^Inst $recommended"
