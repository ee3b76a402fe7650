// Package admission prepares the process's memory for a proof. It sets GOGC and the memory limit of the garbage
// collector, and decides how many buffers stay mapped for the next proof. These settings belong to the whole
// process. The package starts no goroutines, but after AllowGarbage, the runtime calls it after each collection.
package admission
