#!/bin/sh
# Runs a command on this machine's files, but on Debian's kernel, in a virtual machine of its own: for what the
# kernel that runs here lacks, such as netem. Nothing is written to this machine: changes stay in the memory of
# the virtual one. Needs: apt-get install qemu-system-x86 busybox-static cpio
#
#   test/netem-vm.sh npx vitest run test/deployments/netns.realtime.test.ts
set -eu
cache=${TMPDIR:-/tmp}/faultline-netem-vm
mkdir -p "$cache"
if ! ls "$cache"/boot/vmlinuz-* >/dev/null 2>&1; then
  package=$(apt-cache depends linux-image-amd64 | awk '/Depends/ { print $2; exit }')
  (cd "$cache" && apt-get download "$package" && dpkg-deb -x "$package"_*.deb . && rm "$package"_*.deb)
fi
version=$(basename "$cache"/lib/modules/*)
depmod -b "$cache" "$version"
# Unpacked here: under emulation that alone would take minutes.
packed=$cache/boot/vmlinuz-$version
offset=$(LC_ALL=C grep -aboP -m1 '\xfd7zXZ\x00' "$packed" | head -n 1 | cut -d: -f1)
[ -e "$cache/vmlinux" ] || tail -c "+$((offset + 1))" "$packed" | xz -dc >"$cache/vmlinux" 2>/dev/null || true

# The first programs of the virtual machine: load what is needed to see our files, then go over to them.
initial=$(mktemp -d)
trap 'rm -rf "$initial"' EXIT
mkdir "$initial/bin" "$initial/modules"
cp "$(command -v busybox)" "$initial/bin/busybox"
for module in virtio_pci 9pnet_virtio 9p overlay; do
  modprobe -d "$cache" -S "$version" --show-depends "$module"
done | awk '!seen[$2]++ { print $2 }' | while read -r file; do
  cp "$file" "$initial/modules/"
  echo "insmod /modules/$(basename "$file")"
done >"$initial/load"
printf '%s\n' "cd '$PWD'" "export PATH='$PATH' HOME=/root CI=1" >"$initial/command"
for word in "$@"; do printf "'%s' " "$word"; done >>"$initial/command"
cat >"$initial/init" <<END
#!/bin/busybox sh
/bin/busybox --install -s /bin
export PATH=/bin
. /load
mkdir /lower /upper /system
mount -t 9p -o ro,trans=virtio,version=9p2000.L,cache=loose,msize=512000 files /lower
mount -t tmpfs -o size=80% none /upper
mkdir /upper/changes /upper/work
mount -t overlay -o lowerdir=/lower,upperdir=/upper/changes,workdir=/upper/work none /system
mkdir -p /system/lib/modules
mount -t proc none /system/proc
mount -t sysfs none /system/sys
mount -t devtmpfs none /system/dev
mkdir -p /system/dev/pts /system/dev/shm
mount -t devpts none /system/dev/pts
for folder in run tmp/faultline-vm dev/shm; do mkdir -p /system/\$folder; mount -t tmpfs none /system/\$folder; done
mount --bind '/system$cache/lib/modules' /system/lib/modules
cp /command /system/run/command
# The kernel loads modules from its first root, which is not ours.
echo /load-module >/system/proc/sys/kernel/modprobe
chroot /system /bin/sh -c 'ip link set lo up; TMPDIR=/tmp/faultline-vm sh /run/command </dev/null 2>&1; echo "exit code \$?"'
poweroff -f
END
printf '#!/bin/sh\nexec /bin/chroot /system /sbin/modprobe "$@"\n' >"$initial/load-module"
chmod +x "$initial/init" "$initial/load-module"
(cd "$initial" && find . | cpio -o -H newc --quiet | gzip -1) >"$cache/initial.gz"

# Its time is counted in instructions, so that nothing there runs out of time when this machine is busy.
qemu-system-x86_64 -accel tcg -icount shift=0 -cpu max -smp 1 -m 4096 -nographic -no-reboot -nic none \
  -kernel "$cache/vmlinux" -initrd "$cache/initial.gz" -append 'console=ttyS0 quiet panic=-1' \
  -virtfs local,path=/,mount_tag=files,security_model=none,readonly=on,multidevs=remap |
  tee "$cache/output"
tail -n 5 "$cache/output" | grep -q 'exit code 0'
