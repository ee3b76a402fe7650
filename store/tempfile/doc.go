// Package tempfile makes the temporary files and directories of every command and node, in such a way that a killed
// process leaves nothing behind for ever.
//
// On Linux, a file has no name until it is complete, so the kernel frees it when its process ends. Directories need a
// name, and so do files on other systems and on file systems such as NFS. Such an entry has a name that only this
// package uses, and its process holds a lock on it. The first time that a process uses a directory, it deletes the
// entries there that nobody has locked.
//
// The library renameio cannot do this. Its files always have a name, which a cleaner cannot tell from a user's own, such
// as ".backup2027". It closes a file, and so drops the lock, before the rename, and it does not sync the directory.
package tempfile
