//! Follows any number of a cluster's jobs on one call, so that an awaited job needs no thread and no socket.
//!
//! One thread sends the jobs and checks their deadlines, and another thread reads which jobs have ended.
//! Both exit when no job is awaited.

use std::collections::BTreeMap;
use std::io;
use std::os::fd::AsFd;
use std::path::Path;
use std::sync::mpsc::{self, Receiver};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Instant;

use super::connection::Connection;
use super::error_frame::decode_error;
use super::exchange::{self, ENDED, ERROR, FOLLOW, REQUEST, UNFOLLOW, send_frame};
use super::process::Engine;
use super::request::{Action, Request};
use super::socket;
use super::supervisor::running;
use super::transfer;
use crate::Error;
use crate::base::limits::Deadline;
use crate::base::panics::guarded;
use crate::transport::{Followed, JobId, Waiter};

type Arrivals = Receiver<Followed>;

/// The waiters of the jobs that the engine follows, by the number that it reports.
type Waiters = Mutex<BTreeMap<u64, Box<dyn Waiter>>>;

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Ends the waiter when its job has ended, or when the wait has failed.
pub(crate) fn follow(identity: &Path, job: &JobId, waiter: Box<dyn Waiter>) {
    let engine = match running(Some(identity), waiter.deadline()) {
        Ok(engine) => engine,
        Err(error) => return waiter.end(Err(error)),
    };
    let mut follower = lock(&engine.follower);
    let sender = follower.get_or_insert_with(|| {
        let (sender, arrivals) = mpsc::channel();
        let engine = Arc::clone(&engine);
        // If there is no thread, sending to it fails below.
        let _ = thread::Builder::new()
            .name("rpp-p3 follower".into())
            .spawn(move || serve(&engine, &arrivals));
        sender
    });
    if let Err(mpsc::SendError((_, waiter))) = sender.send((*job, waiter)) {
        *follower = None;
        drop(follower);
        waiter.end(Ok(()));
    }
}

/// Runs the call until no job is awaited. If the call fails, all its waiters get the error.
fn serve(engine: &Engine, arrivals: &Arrivals) {
    let waiters = Waiters::default();
    let Err(error) = converse(engine, arrivals, &waiters) else {
        return;
    };
    *lock(&engine.follower) = None;
    let waiters = std::mem::take(&mut *lock(&waiters)).into_values();
    for waiter in waiters.chain(arrivals.try_iter().map(|(_, waiter)| waiter)) {
        let result = waiter.deadline().check().and(Err(error.clone()));
        end(waiter, result);
    }
}

/// The program's waker may panic, and the other waiters still need this thread.
fn end(waiter: Box<dyn Waiter>, result: Result<(), Error>) {
    let _ = guarded(|| waiter.end(result));
}

fn converse(engine: &Engine, arrivals: &Arrivals, waiters: &Waiters) -> Result<(), Error> {
    let unreachable = |error: io::Error| exchange::unreachable(&error);
    let deadline = &Deadline::unlimited();
    let memory = transfer::without_traces()?;
    let mut reading = Connection::open(engine, deadline, memory.as_fd()).map_err(unreachable)?;
    let mut writing = reading.try_clone().map_err(unreachable)?;
    let request = Request::new(Action::Follow, deadline).encode(engine.version(), false);
    send_frame(&mut writing, REQUEST, &request);
    thread::scope(|scope| {
        let reader = thread::Builder::new()
            .name("rpp-p3 follower".into())
            .spawn_scoped(scope, || read_ends(&mut reading, waiters))
            .map_err(unreachable)?;
        let is_idle = send_jobs(engine, &mut writing, arrivals, waiters, || {
            reader.is_finished()
        });
        drop(writing); // This ends the reader.
        match reader.join() {
            _ if is_idle => Ok(()),
            Ok(Ok(refusal)) => Err(refusal),
            Ok(Err(error)) => Err(engine.explain(&error)),
            Err(_) => Err(exchange::malformed()),
        }
    })
}

/// Sends new jobs and withdraws others. It returns true once no job is awaited, and false if the call has failed.
fn send_jobs(
    engine: &Engine,
    connection: &mut Connection<'_>,
    arrivals: &Arrivals,
    waiters: &Waiters,
    has_failed: impl Fn() -> bool,
) -> bool {
    let mut last_number = 0u64;
    let mut checked = Instant::now();
    while !has_failed() {
        let mut arrival = arrivals.recv_timeout(socket::TIMEOUT).ok();
        if arrival.is_none() && lock(waiters).is_empty() {
            // Jobs are sent to this thread under the lock, so none can arrive after this look.
            let mut follower = lock(&engine.follower);
            arrival = arrivals.try_recv().ok();
            if arrival.is_none() {
                *follower = None;
                return true;
            }
        }
        if let Some((job, waiter)) = arrival {
            last_number += 1;
            lock(waiters).insert(last_number, waiter);
            send_frame(
                &mut *connection,
                FOLLOW,
                &[&last_number.to_le_bytes()[..], &job],
            );
        }
        if checked.elapsed() >= socket::TIMEOUT {
            withdraw_finished(connection, waiters);
            checked = Instant::now();
        }
    }
    false
}

/// Ends the waiters whose futures were dropped, or whose calls have exceeded their limits.
fn withdraw_finished(connection: &mut Connection<'_>, waiters: &Waiters) {
    let is_finished =
        |waiter: &dyn Waiter| !waiter.is_wanted() || waiter.deadline().check().is_err();
    let finished: Vec<u64> = (lock(waiters).iter())
        .filter_map(|(&number, waiter)| is_finished(&**waiter).then_some(number))
        .collect();
    for number in finished {
        let Some(waiter) = lock(waiters).remove(&number) else {
            continue;
        };
        if let Err(error) = waiter.deadline().check() {
            end(waiter, Err(error));
        }
        send_frame(&mut *connection, UNFOLLOW, &[&number.to_le_bytes()]);
    }
}

/// Ends the waiters that the engine reports. It returns the engine's refusal of the whole call.
fn read_ends(connection: &mut Connection<'_>, waiters: &Waiters) -> io::Result<Error> {
    let decode = |frame: &[u8]| decode_error(frame).unwrap_or_else(exchange::malformed);
    loop {
        let (kind, contents) = exchange::read_frame(&mut *connection, None)?;
        match (kind, contents.split_first_chunk()) {
            (ENDED, Some((number, failure))) => {
                let waiter = lock(waiters).remove(&u64::from_le_bytes(*number));
                match waiter {
                    Some(waiter) if failure.is_empty() => end(waiter, Ok(())),
                    Some(waiter) => end(waiter, Err(decode(failure))),
                    None => {}
                }
            }
            (ERROR, _) => return Ok(decode(&contents)),
            _ => {}
        }
    }
}
