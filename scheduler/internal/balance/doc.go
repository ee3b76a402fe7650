// Package balance distributes jobs over devices of different speeds so that the last device finishes early. Jobs come
// in a few types, and each device has its own time for each type. The scheduler calls the result an allotment.
//
// For example, take one job of type A, four jobs of type B, and two idle devices:
//
//	        time per job    after the greedy pass    after swapping
//	        A    B
//	GPU     4    1          A B B B = 7              B B B B = 4
//	CPU     6    5          B       = 5              A       = 6
package balance
