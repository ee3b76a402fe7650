// Package succession decides which voters can serve jobs, which of them should lead next, and when a leader
// hands over by itself. It has no clock and does no I/O: its caller passes in what it sees once per second.
//
// A handover interrupts the cluster for a moment, so a leader hands over only to a voter that is better. Every voter
// remembers which voters have recently been unable to serve, and such a voter must stay able for a while before it
// takes over. Disks that hover around their reserve therefore do not pass the leadership back and forth. Neither do
// disks that are slow only under the load of a leader (see disks.go).
package succession
