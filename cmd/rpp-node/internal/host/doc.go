// Package host reads facts about the machine and the process from the operating system: memory and
// cgroup limits, peak memory use, and the lock on a data directory. With package secrecy, it holds
// all code of the program that differs between Linux and macOS.
package host
