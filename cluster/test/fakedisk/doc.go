// Package fakedisk lets a test fill, slow down or crash the disk below a node's stores. The files of a Disk are real.
//
// A store that meets a write error stops and blocks its goroutines for ever, which a bubble of testing/synctest reports
// as a deadlock. In virtual time, fill a disk to the last byte only while its ballast exists.
package fakedisk
