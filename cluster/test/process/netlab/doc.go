// Package netlab simulates a network for tests of real processes. Each host is a Linux network
// namespace with one TAP device. A switch in user space connects the hosts, and can delay, drop,
// duplicate or block frames. Programs on a host use the kernel's own TCP and UDP, and see only the
// effects of these faults. The package needs Linux, permission to create namespaces, and
// /dev/net/tun.
//
// For each host, a Lab owns a thread in the host's namespace and a goroutine that reads the host's
// frames. Each frame in transit is a timer. Close stops all of them.
//
// Invariants:
//
//   - Nothing outlives the process. A namespace has no name and no mount, so the kernel deletes it
//     when its thread, its TAP device and its programs are gone. The kernel kills the programs on a
//     host when the host's thread exits.
//   - Each pair of sender and receiver has its own random source, derived from the Lab's seed,
//     which decides what happens to each frame. The programs decide which frames are sent, so a
//     seed reproduces the network conditions but not the exact run.
package netlab
