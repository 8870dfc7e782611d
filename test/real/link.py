"""Creates a network namespace for each host, and forwards packets between their tunnel devices. See two-hosts.ts."""
import ctypes, fcntl, os, random, select, struct, subprocess, time

CLONE_NEWNET, TUNSETIFF, TUN_WITHOUT_HEADER = 0x40000000, 0x400454CA, 0x1001
devices, loss, drops = {}, {}, {}
random.seed(1)


def boot(address):
    """Gives the host a new network stack, and returns the path of its namespace."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), 'unshare')
    devices[address] = os.open('/dev/net/tun', os.O_RDWR)
    fcntl.ioctl(devices[address], TUNSETIFF, struct.pack('16sH22x', b'eth0', TUN_WITHOUT_HEADER))
    commands = f'link set lo up\naddress add {address}/24 dev eth0\nlink set eth0 txqueuelen 10000 up\n'
    subprocess.run(['ip', '-batch', '-'], input=commands, text=True, check=True)
    return f"/proc/{os.getpid()}/fd/{os.open('/proc/self/ns/net', os.O_RDONLY)}"


while True:
    ready = select.select([0, *devices.values()], [], [])[0]
    for source, device in devices.items():
        if device in ready:
            packet = os.read(device, 65536)
            target = devices.get('.'.join(map(str, packet[16:20])))
            if packet[0] >> 4 != 4 or target is None:
                continue
            if len(packet) > 100 and source in drops:
                if drops[source] > 0:
                    drops[source] -= 1
                    continue
                # Linux ignores the acknowledgement of a retransmission that is faster than every earlier round trip. This link
                # has almost no delay of its own, so that would be a matter of chance.
                del drops[source]
                time.sleep(0.002)
            if random.random() >= loss.get(source, 0):
                os.write(target, packet)
    if 0 in ready:
        lines = os.read(0, 65536).decode().splitlines()
        if not lines:
            break
        for verb, address, *values in map(str.split, lines):
            if verb == 'loss':
                loss[address] = float(values[0])
            elif verb == 'drop':
                drops[address] = int(values[0])
            print(boot(address) if verb == 'boot' else 'ok', flush=True)
