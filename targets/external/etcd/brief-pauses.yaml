# Pauses one member at a time, so that the others go on committing. A client with a short timeout asks it
# again during the pause, and it answers when it resumes, before it has caught up.
- { at: 1, fault: pause, on: n1, for: 0.7 }
- { at: 2.5, fault: pause, on: n2, for: 0.7 }
- { at: 4, fault: pause, on: n3, for: 0.7 }
- { at: 5.5, fault: pause, on: n1, for: 0.7 }
- { at: 7, fault: pause, on: n2, for: 0.7 }
- { at: 8.5, fault: pause, on: n3, for: 0.7 }
- { at: 10, fault: pause, on: n1, for: 0.7 }
