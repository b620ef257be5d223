/** The default theme, which also draws the Mermaid diagrams. */
import { onContentUpdated } from 'vitepress';
import theme from 'vitepress/theme';

function drawDiagrams() {
  for (const block of document.querySelectorAll('.language-mermaid')) {
    block.textContent = block.querySelector('code').textContent;
    block.className = 'mermaid';
    block.style.background = 'white';
  }
  void globalThis.mermaid.run();
}

export default { extends: theme, setup: () => onContentUpdated(drawDiagrams) };
