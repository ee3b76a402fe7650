// Package clusterjobs keeps the jobs that the engine has given to a cluster for a Rust program. It holds their attached traces,
// and decides how long a request waits for a cluster that is down. Package pipe calls it for the program's requests.
//
// An attached job has a goroutine that outlives its request, until the job has ended or is given up.
package clusterjobs
