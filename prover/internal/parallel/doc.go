// Package parallel distributes function calls over the CPU cores.
//
// It is used where traces and statements consist of many similar parts. Its goroutines end before
// the call that started them returns. The result must not depend on the order of the calls.
package parallel
