//! echo, unique-ids, broadcast and g-set. Build it with `rustc -O main.rs -o node`; json.rs is its only module.

mod json;

use std::collections::BTreeSet;
use std::io::{stdin, BufRead};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

const GOSSIP_INTERVAL: Duration = Duration::from_millis(200);

/// Names and elements are JSON text.
#[derive(Default)]
struct Node {
    id: String,
    index: u64,
    neighbours: Vec<String>,
    is_broadcast: bool,
    elements: BTreeSet<String>,
    last_id_micros: u64,
}

impl Node {
    fn send(&self, dest: &str, body: &str) {
        println!(r#"{{"src":{},"dest":{dest},"body":{{{body}}}}}"#, self.id);
    }

    fn receive(&mut self, line: &str) {
        let message = json::fields(line);
        let body = json::fields(message["body"]);
        let kind = body["type"].trim_matches('"');
        let names = |list| json::items(list).into_iter().map(String::from);
        let mut reply = String::new();
        match kind {
            "init" => {
                self.id = body["node_id"].into();
                self.index = names(body["node_ids"]).position(|id| id == self.id).unwrap() as u64;
                self.neighbours = names(body["node_ids"]).filter(|id| *id != self.id).collect();
            }
            "topology" => {
                self.neighbours = names(json::fields(body["topology"])[self.id.trim_matches('"')]).collect();
                self.is_broadcast = true;
            }
            "echo" => reply = format!(r#","echo":{}"#, body["echo"]),
            "generate" => reply = format!(r#","id":{}"#, self.next_id()),
            "broadcast" => drop(self.elements.insert(body["message"].into())),
            "add" => drop(self.elements.insert(body["element"].into())),
            "read" => {
                let field = if self.is_broadcast { "messages" } else { "value" };
                reply = format!(r#","{field}":{}"#, json::list(&self.elements));
            }
            "gossip" => return self.elements.extend(names(body["elements"])),
            _ => panic!("unknown message type {}", kind),
        }
        self.send(message["src"], &format!(r#""type":"{kind}_ok","in_reply_to":{}{reply}"#, body["msg_id"]));
    }

    /// A 64-bit id: the time in microseconds, then the node.
    fn next_id(&mut self) -> u64 {
        let micros = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_micros() as u64;
        self.last_id_micros = micros.max(self.last_id_micros + 1);
        self.last_id_micros << 8 | self.index
    }

    fn gossip(&self) {
        if self.elements.is_empty() {
            return;
        }
        let body = format!(r#""type":"gossip","elements":{}"#, json::list(&self.elements));
        for neighbour in &self.neighbours {
            self.send(neighbour, &body);
        }
    }
}

fn main() {
    let node = Arc::new(Mutex::new(Node::default()));
    let gossiper = Arc::clone(&node);
    thread::spawn(move || loop {
        thread::sleep(GOSSIP_INTERVAL);
        gossiper.lock().unwrap().gossip();
    });
    for line in stdin().lock().lines() {
        node.lock().unwrap().receive(&line.unwrap());
    }
}
