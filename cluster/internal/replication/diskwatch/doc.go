// Package diskwatch detects a stalled disk and distinguishes it from a slow disk. A stalled disk
// reports no error: its writes never return. A Watch therefore makes a small synced write to each
// store of a node at short intervals. While that write is pending, it measures how long the store
// completes no sync.
//
// Three rules keep a slow disk or a busy CPU from counting as a stall. Any completed sync of
// the store restarts the measurement. The limit grows with the time that recent writes took.
// And time counts only while the watch itself runs, so a paused process measures no stall.
//
// Run has one goroutine for each store and one for each write in progress. The other methods
// never touch the disk and may be called from any goroutine.
package diskwatch
