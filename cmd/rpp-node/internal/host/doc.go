// Package host reads facts about the machine and the process from the operating system: available
// memory, peak memory use, and the lock on a data directory. With packages secrecy and rusage, it holds
// all code of the program that differs between Linux and macOS.
package host
