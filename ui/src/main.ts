import { createPinia } from 'pinia';
import { createApp } from 'vue';
import { followSignInLink } from './api/sign-in-link.ts';
import { plugInKey } from './plug-in.ts';
import { plugIns } from './plug-ins.ts';
import App from './App.vue';
import './styles.css';
import './dialog.css';

const [plugIn = {}] = plugIns;

void followSignInLink().then(() => createApp(App).provide(plugInKey, plugIn).use(createPinia()).mount('#app'));
