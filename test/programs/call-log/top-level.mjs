await new Promise((resolve) => setTimeout(resolve, 100));
await fetch('http://echo/reset');
